package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildSpec;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.support.ChaosHubs;
import io.processhub.support.TestApplications;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the children of a member that is paused for longer than its lease. */
@Tag("quorum")
@Tag("extended")
class PausedMemberClusterTest {

    /** Longer than a lease, because calls wait for the lease to be renewed. */
    private static final Duration PAUSE = Duration.ofMillis(1500);

    @Test
    void childrenRespondAgainAfterPause() throws Exception {
        try (ChaosHubs hubs = new ChaosHubs(new Singularity(), new MajorityQuorum(3, true))) {
            TestMember caller = hubs.join();
            TestMember held = hubs.join(2);
            hubs.awaitVotes();
            List<ChildSpec> specs = TestHubs.specs("c", "counter", 60);
            caller.startAll(specs);
            await().until(() -> !held.workers.running().isEmpty());
            CompletableFuture<Void> over = held.pause.begin();
            await().until(() -> Duration.ZERO.equals(held.hub.inspector().vitals().leaseRemaining()));
            held.workers.running().keySet().forEach((key) -> caller.template.tell(key.value(), "count"));
            await().pollDelay(PAUSE).until(() -> true);
            over.complete(null);
            for (ChildSpec spec : specs) {
                assertThat(caller.template.ask(spec.key().value(), "count", Long.class, TestApplications.LONG).join())
                    .isPositive();
            }
            assertThat(hubs.counts().violations()).isEmpty();
        }
    }

}
