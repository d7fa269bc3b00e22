package io.processhub.internal.spring.actuate;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.spring.metrics.HubMeters;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Stalled children of a real hub appear in its log, meters and health details. */
@Tag("actuator")
@Tag("supervision")
@ExtendWith(OutputCaptureExtension.class)
@Tag("long")
class StalledChildrenActuatorClusterTest {

    @Test
    void stalledChildrenAreReportedByStep(CapturedOutput output) {
        TestApplications.runner().withUserConfiguration(SlowChild.class).run((context) -> {
            LocalHub hub = context.getBean(LocalHub.class);
            MeterRegistry meters = new SimpleMeterRegistry();
            new HubMeters("default", hub, List.of("slow")).bindTo(meters);
            Gauge starting = meters.get("processhub.children.stalled").tag("step", "start").gauge();
            context.getBean(ProcessHubTemplate.class).start(ChildSpec.of("warming-up", "slow", null)).join().orThrow();
            assertThat(starting.value()).isZero();

            await().until(() -> starting.value() == 1);
            assertThat(HubHealthIndicator.detailsOf(hub)).containsEntry("stalled", Map.of("start", 1));
            await().untilAsserted(() -> assertThat(output).contains("at step 'start'", "1 [warming-up]"));

            context.getBean(CountDownLatch.class).countDown();
            await().until(() -> starting.value() == 0);
            assertThat(HubHealthIndicator.detailsOf(hub)).doesNotContainKey("stalled");
        });
    }

    static class SlowChild {

        @Bean
        CountDownLatch warm() {
            return new CountDownLatch(1);
        }

        @Bean
        @HubProcess("slow")
        ChildProcess<Void> slow(CountDownLatch warm) throws InterruptedException {
            warm.await();
            return (child) -> child.sleep(Duration.ofDays(1));
        }

    }

}
