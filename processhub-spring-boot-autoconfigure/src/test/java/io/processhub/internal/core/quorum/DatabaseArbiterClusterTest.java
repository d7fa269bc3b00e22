package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.cluster.arbiter.Arbiter;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.internal.spring.metrics.HubMeters;
import io.processhub.partition.DatabaseArbiter;
import io.processhub.support.H2Databases;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests one or two members whose voter set is decided by a database. */
@Tag("quorum")
@Tag("database")
@Tag("extended")
class DatabaseArbiterClusterTest {

    private static final int CHILDREN = 50;

    private final Supplier<Arbiter> database = H2Databases.arbiters("test");

    private volatile boolean databaseDown;

    /** The short removal timeout limits how long children stay suspended. */
    @AutoClose
    private final TestHubs hubs = new TestHubs(new DatabaseArbiter(Duration.ofMinutes(10))).arbitratedBy(this::arbiter)
        .withLease(new LeaseSettings(Duration.ofSeconds(1), false, Duration.ofSeconds(4)));

    /** Return an arbiter that fails while the database is marked as unavailable. */
    private Arbiter arbiter() {
        Arbiter arbiter = this.database.get();
        return (question) -> this.databaseDown ? CompletableFuture.failedFuture(new IllegalStateException("away"))
                : arbiter.ask(question);
    }

    @Test
    void survivorContinuesAndNextMemberGainsQuorumWithoutWaiting() throws Exception {
        TestMember first = this.hubs.join();
        first.startAll("c", "idle", CHILDREN);
        TestMember second = this.hubs.join();
        this.hubs.awaitVotes();
        this.hubs.awaitRunning(CHILDREN);
        this.hubs.kill(first);
        this.hubs.awaitRunning(CHILDREN);
        TestMember third = this.hubs.join();
        this.hubs.awaitVotes();
        this.hubs.leave(second);
        this.hubs.awaitRunning(CHILDREN);
        this.hubs.leave(third);
        TestMember next = this.hubs.join();
        await().until(() -> next.hub.quorum().held());
        next.startAll("c", "idle", CHILDREN);
        this.hubs.awaitRunning(CHILDREN);
    }

    @Tag("long")
    @Test
    void connectedMembersContinueWithoutDatabase() throws Exception {
        TestMember first = this.hubs.join();
        TestMember second = this.hubs.join();
        this.hubs.awaitVotes();
        first.startAll("c", "idle", CHILDREN);
        MeterRegistry meters = new SimpleMeterRegistry();
        new HubMeters("test", first.hub, List.of()).bindTo(meters);
        assertThat(meters.get("processhub.arbiter").gauge().value()).isOne();
        first.events.clear();
        this.databaseDown = true;
        // Wait longer than any lease lasts.
        await().during(Duration.ofSeconds(3)).until(() -> this.hubs.running().size() == CHILDREN);
        assertThat(first.events).noneMatch(ProcessHubEvent.QuorumLost.class::isInstance);
        this.hubs.kill(second);
        await().until(() -> !first.hub.quorum().held() && first.workers.running().isEmpty());
        assertThat(meters.get("processhub.arbiter").gauge().value()).isZero();
        this.databaseDown = false;
        this.hubs.awaitRunning(CHILDREN);
        assertThat(meters.get("processhub.arbiter").gauge().value()).isOne();
    }

}
