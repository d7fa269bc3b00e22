package io.processhub.sample.api;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import io.processhub.ChildSpec;
import io.processhub.sample.CallResult;
import io.processhub.sample.SampleApplication;
import io.processhub.sample.Target;
import io.processhub.sample.UptimeMonitor;
import io.processhub.sample.UptimeMonitor.Args;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the application with several members in this JVM. */
@Tag("project")
@Tag("state")
@Tag("test-kits")
@Tag("extended")
class MonitorTakeoverTest {

    @Test
    void monitorKeepsResultsAfterTakeover() throws IOException {
        try (Target target = new Target();
                ClusterTestKit cluster = ClusterTestKit.of(SampleApplication.class)
                    .properties("sample.demo=false", "sample.checkpoint-interval=1ms")
                    .start(2)) {
            cluster.hub()
                .start(ChildSpec.of("site", UptimeMonitor.class, new Args(target.url("/"), Duration.ofSeconds(1))))
                .join()
                .orThrow();
            TestMember first = cluster.awaitRunning("site");
            await().until(() -> results(first).size() > 2);
            CallResult oldest = results(first).getLast();
            cluster.kill(first);
            TestMember second = cluster.awaitRunningElsewhere("site", first);
            await().untilAsserted(() -> assertThat(results(second)).endsWith(oldest));
        }
    }

    @Test
    void reportWaitsForStartingMonitorInsteadOfReturningEmptyResults() throws IOException {
        try (Target target = new Target();
                ClusterTestKit cluster = ClusterTestKit.of(SampleApplication.class)
                    .properties("sample.demo=false")
                    .start(1)) {
            Monitors monitors = cluster.members().getFirst().bean(Monitors.class);
            TestMember second = cluster.join();
            for (int i = 0; i < 100; i++) {
                monitors
                    .start(List.of(ChildSpec.of("site-" + i, UptimeMonitor.class,
                            new Args(target.url("/"), Duration.ofDays(1)))))
                    .orThrow();
                assertThat(monitors.report("site-" + i).answered()).isTrue();
            }
            second.hub().pause("site-0").join().orThrow();
            await().untilAsserted(
                    () -> assertThat(monitors.reports(null, "", 100).monitors()).extracting(MonitorReport::answered)
                        .hasSize(100)
                        .containsOnlyOnce(false));
        }
    }

    private static List<CallResult> results(TestMember member) {
        return member.bean(Monitors.class).report("site").results();
    }

}
