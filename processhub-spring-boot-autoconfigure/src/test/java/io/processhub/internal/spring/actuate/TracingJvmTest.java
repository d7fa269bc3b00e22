package io.processhub.internal.spring.actuate;

import java.io.IOException;
import java.time.Duration;
import java.util.stream.IntStream;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.Member;
import io.processhub.MessageReceiver;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the tracing of calls to children with Brave. */
@Tag("actuator")
@Tag("calls")
class TracingJvmTest {

    private static ConfigurableApplicationContext start(String... properties) {
        return TestApplications.run(new SpringApplicationBuilder(Application.class), properties);
    }

    private static String ask(ConfigurableApplicationContext context, String id, Span span) {
        try (Tracer.SpanInScope _ = context.getBean(Tracer.class).withSpan(span)) {
            return context.getBean(ProcessHubTemplate.class).ask(id, "who?", String.class).join();
        }
        finally {
            span.end();
        }
    }

    @Tag("long")
    @Test
    void askAcrossJvmsPropagatesTrace() throws IOException {
        TestCluster cluster = new TestCluster();
        try (TestJvm other = TestJvm.of(Application.class)
            .start(cluster.properties("spring.main.web-application-type=none"));
                ConfigurableApplicationContext here = start(cluster.properties())) {
            ProcessHubTemplate hub = here.getBean(ProcessHubTemplate.class);
            await().until(() -> hub.members().stream().filter(Member::isUp).count() == 2);
            hub.startAll(IntStream.range(0, 20).mapToObj((i) -> ChildSpec.of("c" + i, "traced", null)).toList())
                .join()
                .orThrow();
            String there = hub.children()
                .stream()
                .filter((row) -> !row.claims().getFirst().member().equals(hub.localMember().id()))
                .findFirst()
                .orElseThrow()
                .key()
                .value();
            Span span = here.getBean(Tracer.class).nextSpan().name("test").start();
            assertThat(ask(here, there, span)).isEqualTo(span.context().traceId() + " in " + other.pid());
            await().untilAsserted(() -> assertThat(
                    here.getBean(MeterRegistry.class).get("processhub.message.send").tag("hub", "default").timer())
                .satisfies((timer) -> assertThat(timer.count()).isEqualTo(1)));
        }
    }

    @Test
    void callsAreNotObservedWhenObservationIsDisabled() {
        try (ConfigurableApplicationContext here = start(
                new TestCluster().properties("management.observations.enable.processhub.message=false"))) {
            here.getBean(ProcessHubTemplate.class).start(ChildSpec.of("c", "traced", null)).join().orThrow();
            Span span = here.getBean(Tracer.class).nextSpan().name("test").start();
            assertThat(ask(here, "c", span)).startsWith("nothing");
            assertThat(here.getBean(MeterRegistry.class).find("processhub.message.send").timer()).isNull();
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @Import(Traced.class)
    static class Application {

        static void main(String[] arguments) {
            SpringApplication.run(Application.class, arguments);
        }

    }

    /** Replies with the current trace ID and process ID. */
    @HubProcess("traced")
    static class Traced implements ChildProcess<Void>, MessageReceiver<String> {

        private final Tracer tracer;

        Traced(Tracer tracer) {
            this.tracer = tracer;
        }

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public Object receive(String message) {
            Span span = this.tracer.currentSpan();
            return ((span == null) ? "nothing" : span.context().traceId()) + " in " + ProcessHandle.current().pid();
        }

    }

}
