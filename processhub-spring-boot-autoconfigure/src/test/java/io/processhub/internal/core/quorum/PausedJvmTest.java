package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import io.processhub.ProcessHubTemplate;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.support.ChaosHubs;
import io.processhub.support.ClientWorkload;
import io.processhub.support.FixedPlacement;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the scenario of {@link PausedMemberClusterTest} with a real JVM and uncontrolled
 * timing. The JVM is suspended for longer than its lease, briefly resumed and suspended
 * again while its children receive calls.
 */
@Tag("quorum")
@Tag("long")
class PausedJvmTest {

    private static final int TIMES = Integer.getInteger("tests.pauses", LongRun.size(3, 100));

    private static final int CHILDREN = 300;

    private static final String TWO_PAUSES = "for i in 1 2; do kill -STOP $0; sleep 1.3; kill -CONT $0; sleep 0.04; done";

    private final ClientWorkload workload = new ClientWorkload();

    @Test
    void allChildrenRespondAfterEachDoublePause() throws Exception {
        int port = FixedPlacement.ports();
        try (ChaosHubs hubs = hubs(port); ScheduledExecutorService clock = Executors.newScheduledThreadPool(1)) {
            ProcessHubTemplate caller = hubs.join().template;
            hubs.join();
            try (TestJvm paused = TestJvm.of(Paused.class).start(List.of(String.valueOf(port)))) {
                await().until(() -> caller.quorum().held() && caller.quorum().visible() == 3);
                this.workload.start(caller, CHILDREN, TestApplications.LONG).join().orThrow();
                clock.scheduleWithFixedDelay(() -> this.workload.call(caller), 0, 200, TimeUnit.MILLISECONDS);
                for (int i = 0; i < TIMES; i++) {
                    await("the other JVM has its share").until(() -> hubs.members()
                        .stream()
                        .mapToInt((member) -> member.workers.running().size())
                        .sum() < CHILDREN * 4 / 5);
                    assertThat(
                            new ProcessBuilder("sh", "-ec", TWO_PAUSES, String.valueOf(paused.pid())).start().waitFor())
                        .isZero();
                    awaitResponses(caller);
                }
                System.out
                    .println("Figures of " + TIMES + " double pauses: " + this.workload.successfulCalls() + " answers");
            }
        }
    }

    private void awaitResponses(ProcessHubTemplate caller) {
        await().untilAsserted(
                () -> assertThat(this.workload.counts(caller, this.workload.running(), Duration.ofSeconds(2)))
                    .hasSize(CHILDREN));
    }

    private static ChaosHubs hubs(int port) {
        ChaosHubs hubs = new ChaosHubs(new Singularity(), new MajorityQuorum(3, true));
        hubs.shareCluster(port);
        return hubs;
    }

    /** The third member, which runs until it is killed. */
    static final class Paused {

        public static void main(String[] args) throws Exception {
            hubs(Integer.parseInt(args[0])).join();
            Thread.currentThread().join();
        }

    }

}
