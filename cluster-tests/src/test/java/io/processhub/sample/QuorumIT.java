package io.processhub.sample;

import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.processhub.sample.SampleCluster.Node;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.awaitility.Awaitility.await;

/** Stops and kills members of a three-JVM cluster with a dynamic quorum. */
@Tag("quorum")
@Tag("long")
class QuorumIT {

    @Test
    void dynamicQuorumShrinksAfterGracefulLeavesButNotAfterKills() throws Exception {
        try (Target target = new Target();
                SampleCluster cluster = new SampleCluster("dynamic",
                        "--processhub.partition-tolerance.strategy=dynamic-quorum",
                        "--processhub.partition-tolerance.dynamic-quorum.quorum-size=60",
                        SampleCluster.HEARTBEAT_TIMEOUT, SampleCluster.LEASE_DURATION,
                        NoQuorumAssertions.HEALTH_DETAILS)) {
            List<Node> nodes = cluster.start(3);
            Set<String> monitors = cluster.startMonitors("/monitors", target, 30, Duration.ofMillis(200));
            Api last = nodes.getLast().api();

            nodes.subList(0, 2).forEach((node) -> node.jvm().terminate());
            nodes.subList(0, 2).forEach((node) -> node.jvm().exitCode());
            cluster.awaitSpread(monitors);

            List<Node> others = cluster.start(2);
            cluster.awaitSpread(monitors);
            TestJvm.kill(others.stream().map(Node::jvm).toList());
            await().until(() -> last.get("/cluster").body().path("partitioned").asBoolean());
            NoQuorumAssertions.assertAllOf(last, "site-0");

            cluster.start(2);
            cluster.awaitSpread(monitors);
            Verdict.assertNeverTwoAtOnce(target, monitors);
        }
    }

}
