package io.processhub.internal.execution.call;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildContext;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.HubNotRunningException;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.SleepingChild;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests calls to children while the application is starting or shutting down. */
@Tag("calls")
@Tag("extended")
class StartupAndShutdownCallsClusterTest {

    @AutoClose
    private final TestApplications applications = new TestApplications();

    /**
     * Simulates a web server that completes in-flight requests during a graceful
     * shutdown.
     */
    @Test
    void childrenCanBeCalledDuringGracefulShutdown() {
        ConfigurableApplicationContext first = this.applications.start(Serving.class);
        ProcessHubTemplate other = this.applications.startHub(Asking.class);
        await().until(() -> first.getBean(ProcessHubTemplate.class).find("a").isPresent());
        Serving serving = first.getBean(Serving.class);
        first.close();
        assertThat(serving.replies).containsExactly("yes");
        assertThat(other.ask("a", "and now?", String.class).join()).isEqualTo("yes");
    }

    @Test
    void callFailsImmediatelyWhenLastMemberShutsDown() {
        ConfigurableApplicationContext only = this.applications.start(Serving.class);
        only.getBean(ProcessHubTemplate.class).start(ChildSpec.of("a", Listener.class)).join().orThrow();
        Serving serving = only.getBean(Serving.class);
        only.close();
        assertThat(serving.replies).containsExactly("no");
    }

    @Test
    void waitingCallFailsAsSoonAsTheLastMemberBeginsToLeave() {
        ProcessHubTemplate hub = applications
            .start(List.of(TestApplications.Plain.class, Crashing.class), "processhub.restart.backoff.initial=1h",
                    "processhub.restart.backoff.max=1h")
            .getBean(ProcessHubTemplate.class);
        hub.start(ChildSpec.of("a", Crashing.class)).join();
        await().until(() -> hub.find("a")
            .flatMap(ChildRecord::active)
            .filter((claim) -> claim.state() == Claim.State.RESTARTING)
            .isPresent());
        CompletableFuture<String> reply = hub.ask("a", "still there?", String.class, Duration.ofHours(1));
        hub.drain().join();
        await().until(reply::isDone);
        assertThatThrownBy(reply::join).hasCauseInstanceOf(HubNotRunningException.class);
    }

    @Test
    void hubKeepsRunningWhenChildContextCloses() {
        try (ConfigurableApplicationContext parent = new TestApplications().start(Asking.class)) {
            TestApplications
                .run(new SpringApplicationBuilder(TestApplications.Plain.class).parent(parent),
                        new TestCluster().properties("processhub.hubs.prices.restart.mode=transient"))
                .close();
            assertThat(parent.getBean(ProcessHubTemplate.class).ask("a", "still there?", String.class).join())
                .isEqualTo("yes");
        }
    }

    @Test
    void blockingRunnerDelaysChildrenOnlyUntilStartupTimeout() {
        this.applications.start(Waiting.class, "processhub.startup-timeout=100ms", "processhub.children[0].id=listener",
                "processhub.children[0].type=listener");
    }

    @HubProcess("listener")
    static class Listener extends SleepingChild implements MessageReceiver<String> {

        @Override
        public Object receive(String message) {
            return "yes";
        }

    }

    @PlainApplication
    @Import(Listener.class)
    static class Asking {

        @Bean
        ApplicationRunner runner(ProcessHubTemplate hub) {
            return (_) -> {
                hub.start(ChildSpec.of("a", Listener.class)).join().orThrow();
                assertThat(hub.ask("a", "are you there?", String.class).join()).isEqualTo("yes");
            };
        }

    }

    @PlainApplication
    @Import(Listener.class)
    static class Serving implements SmartLifecycle {

        private final ProcessHubTemplate hub;

        private final List<String> replies = new ArrayList<>();

        private boolean running;

        Serving(ProcessHubTemplate hub) {
            this.hub = hub;
        }

        @Override
        public int getPhase() {
            return WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE;
        }

        @Override
        public void start() {
            this.running = true;
        }

        @Override
        public void stop() {
            try {
                this.replies.add(this.hub.ask("a", "still there?", String.class).join());
            }
            catch (HubNotRunningException ex) {
                this.replies.add("no");
            }
            this.running = false;
        }

        @Override
        public boolean isRunning() {
            return this.running;
        }

    }

    @HubProcess("crashing")
    static class Crashing extends Listener {

        @Override
        public void run(ChildContext<Void> child) {
            throw new IllegalStateException("simulated failure");
        }

    }

    @PlainApplication
    @Import(Listener.class)
    static class Waiting {

        @Bean
        ApplicationRunner runner(ProcessHubTemplate hub) {
            return (_) -> await().until(() -> hub.find("listener").isPresent());
        }

    }

}
