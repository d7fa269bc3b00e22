package io.processhub.internal.support.logging;

import java.util.concurrent.TimeUnit;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Hook;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;

import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests that user-supplied IDs, tags and exception messages cannot forge log lines. */
@Tag("actuator")
@Tag("security")
@ExtendWith(OutputCaptureExtension.class)
@Tag("variation")
class LogInjectionClusterTest {

    private static final String INJECTION = "\nFORGED\rFORGED\r\nFORGED";

    private final TestApplications applications = new TestApplications();

    private final LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());

    @AfterEach
    void close() {
        this.applications.close();
        this.logging.setLogLevel("io.processhub", null);
    }

    @Test
    void userInputCannotStartLogLine(CapturedOutput output) throws Exception {
        ProcessHubTemplate hub = this.applications.startHub(Application.class);
        this.logging.setLogLevel("io.processhub", LogLevel.DEBUG);
        ChildSpec spec = ChildSpec.of("liar" + INJECTION, InjectingChild.class)
            .tag("tag" + INJECTION)
            .metadata("name" + INJECTION, "value" + INJECTION);
        hub.start(spec).get(30, TimeUnit.SECONDS).orThrow();
        assertThatThrownBy(() -> hub.ask("liar" + INJECTION, "fail", String.class).get(30, TimeUnit.SECONDS));
        hub.tell("liar" + INJECTION, "end");
        await().untilAsserted(() -> assertThat(output).contains("Hook 'broken' failed", "child liar\\nFORGED\\rFORGED",
                "threw an exception while handling", "a line of its own", "no longer"));
        hub.stop("liar" + INJECTION).get(30, TimeUnit.SECONDS);
        this.applications.close();
        assertThat(output.toString().lines()).noneMatch((line) -> line.startsWith("FORGED"));
    }

    @HubProcess("liar")
    static class InjectingChild implements ChildProcess<Void>, MessageReceiver<String> {

        private volatile boolean ended;

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            LoggerFactory.getLogger(InjectingChild.class).info("a line of its own");
            while (!this.ended) {
                Thread.sleep(10);
            }
            throw new IllegalStateException("no longer" + INJECTION);
        }

        @Override
        public Object receive(String message) {
            if (message.equals("end")) {
                this.ended = true;
                return "";
            }
            throw new IllegalArgumentException("not this" + INJECTION, new IllegalStateException("since" + INJECTION));
        }

    }

    @PlainApplication
    @Import(InjectingChild.class)
    static class Application {

        @Bean
        Hook<ProcessHubEvent.ChildStarted> broken() {
            return Hook.of("broken", ProcessHubEvent.ChildStarted.class, (event) -> {
                throw new IllegalStateException("cannot hear of " + event.key());
            });
        }

    }

}
