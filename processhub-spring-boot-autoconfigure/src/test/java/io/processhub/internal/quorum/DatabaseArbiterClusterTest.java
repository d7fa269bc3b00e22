package io.processhub.internal.quorum;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.processhub.ProcessHubEvent;
import io.processhub.coordination.LeaseSettings;
import io.processhub.internal.metrics.HubMeters;
import io.processhub.internal.runtime.Arbiter;
import io.processhub.partition.DatabaseArbiter;
import io.processhub.support.H2Databases;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests one or two members whose voter set is decided by a database. */
@Tag("extended")
class DatabaseArbiterClusterTest {

    private static final int CHILDREN = 50;

    private final Supplier<Arbiter> database = H2Databases.arbiters("test");

    private volatile boolean databaseDown;

    /** Use a short removal timeout, which limits how long children stay suspended. */
    private TestHubs hubs() {
        return new TestHubs(new DatabaseArbiter(Duration.ofMinutes(10))).arbitratedBy(this::arbiter)
            .withLease(new LeaseSettings(Duration.ofSeconds(1), false, Duration.ofSeconds(4)));
    }

    /** Return an arbiter that fails while the database is marked as unavailable. */
    private Arbiter arbiter() {
        Arbiter arbiter = this.database.get();
        return (question) -> this.databaseDown ? CompletableFuture.failedFuture(new IllegalStateException("away"))
                : arbiter.ask(question);
    }

    @Test
    void survivorContinuesAndNextMemberGainsQuorumWithoutWaiting() throws Exception {
        try (TestHubs hubs = hubs()) {
            TestMember first = hubs.join();
            first.startAll("c", "idle", CHILDREN);
            TestMember second = hubs.join();
            hubs.awaitVotes();
            hubs.awaitRunning(CHILDREN);
            hubs.kill(first);
            hubs.awaitRunning(CHILDREN);
            TestMember third = hubs.join();
            hubs.awaitVotes();
            hubs.leave(second);
            hubs.awaitRunning(CHILDREN);
            hubs.leave(third);
            TestMember next = hubs.join();
            await().until(() -> next.hub.quorum().held());
            next.startAll("c", "idle", CHILDREN);
            hubs.awaitRunning(CHILDREN);
        }
    }

    @Test
    void connectedMembersContinueWithoutDatabase() throws Exception {
        try (TestHubs hubs = hubs()) {
            TestMember first = hubs.join();
            TestMember second = hubs.join();
            hubs.awaitVotes();
            first.startAll("c", "idle", CHILDREN);
            MeterRegistry meters = new SimpleMeterRegistry();
            new HubMeters("test", first.hub, List.of()).bindTo(meters);
            assertThat(meters.get("processhub.arbiter").gauge().value()).isOne();
            first.events.clear();
            this.databaseDown = true;
            // Wait longer than any lease lasts.
            await().during(Duration.ofSeconds(3)).until(() -> hubs.running().size() == CHILDREN);
            assertThat(first.events).noneMatch(ProcessHubEvent.QuorumLost.class::isInstance);
            hubs.kill(second);
            await().until(() -> !first.hub.quorum().held() && first.workers.running().isEmpty());
            assertThat(meters.get("processhub.arbiter").gauge().value()).isZero();
            this.databaseDown = false;
            hubs.awaitRunning(CHILDREN);
            assertThat(meters.get("processhub.arbiter").gauge().value()).isOne();
        }
    }

}
