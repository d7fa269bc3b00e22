package io.processhub.sample.api;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import io.processhub.ChildSpec;
import io.processhub.sample.CallResult;
import io.processhub.sample.History;
import io.processhub.sample.RunningMonitors;
import io.processhub.sample.SampleApplication;
import io.processhub.sample.Target;
import io.processhub.sample.UptimeMonitor;
import io.processhub.sample.UptimeMonitor.Args;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.FreePorts;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.sample.AwaitDefaults.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the application with several members in this JVM. */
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
        int port = FreePorts.first(1);
        try (Target target = new Target();
                ClusterTestKit cluster = ClusterTestKit.of(SampleApplication.class)
                    .properties("sample.demo=false")
                    .start(1)) {
            Monitors monitors = cluster.members().getFirst().bean(Monitors.class);
            cluster.join("server.port=" + port, "processhub.cluster.labels.http=http://127.0.0.1:" + port);
            for (int i = 0; i < 100; i++) {
                monitors
                    .start(List.of(ChildSpec.of("site-" + i, UptimeMonitor.class,
                            new Args(target.url("/"), Duration.ofDays(1)))))
                    .orThrow();
                assertThat(monitors.report("site-" + i).answered()).isTrue();
            }
            // This member advertises an HTTP port on which nothing is listening.
            cluster.join("processhub.cluster.labels.http=http://127.0.0.1:" + FreePorts.first(1));
            await().untilAsserted(
                    () -> assertThat(monitors.reports(null, "", 100).monitors()).extracting(MonitorReport::answered)
                        .contains(true, false));
        }
    }

    private static List<CallResult> results(TestMember member) {
        return member.bean(RunningMonitors.class)
            .histories(List.of("site"))
            .getOrDefault("site", History.NONE)
            .results();
    }

}
