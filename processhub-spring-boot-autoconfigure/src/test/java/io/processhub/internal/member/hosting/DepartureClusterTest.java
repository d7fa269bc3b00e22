package io.processhub.internal.member.hosting;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.processhub.internal.cluster.arbiter.Arbiter;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import io.processhub.partition.DatabaseArbiter;
import io.processhub.support.H2Databases;
import io.processhub.support.TestHubs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("quorum")
@Tag("database")
@Tag("extended")
class DepartureClusterTest {

    @Test
    void lastMemberWaitsUntilASlowDatabaseHasRecordedItsDeparture() throws InterruptedException {
        Arbiter database = H2Databases.arbiters("test").get();
        Executor late = Scheduler.SHARED.delaying(Duration.ofMillis(2500), Threads.virtual("test"));
        Arbiter slow = (request) -> (request.next() != null && request.next().voters().isEmpty())
                ? CompletableFuture.completedFuture(request).thenComposeAsync(database::ask, late)
                : database.ask(request);
        try (TestHubs hubs = new TestHubs(new DatabaseArbiter(Duration.ofMinutes(10))).arbitratedBy(() -> slow)) {
            TestHubs.TestMember only = hubs.join();
            await().until(() -> only.hub.quorum().held());
            hubs.leave(only);
            assertThat(database.read().toCompletableFuture().join().voterSet().voters()).isEmpty();
        }
    }

}
