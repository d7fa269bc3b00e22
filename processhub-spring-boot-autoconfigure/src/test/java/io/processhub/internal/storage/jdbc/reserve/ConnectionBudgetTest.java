package io.processhub.internal.storage.jdbc.reserve;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.internal.support.context.BackgroundScope;
import io.processhub.internal.support.time.Time;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Background tasks borrow from a real pool of ten. */
@Tag("database")
@Tag("messages")
@Tag("variation")
class ConnectionBudgetTest {

    @AutoClose("destroy")
    private final HikariReserves reserves = new HikariReserves();

    @AutoClose
    private final HikariDataSource pool = new HikariDataSource();

    private final List<Task> tasks = new ArrayList<>();

    @BeforeEach
    void configure() throws SQLException {
        this.pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
        this.pool.setConnectionTimeout(250);
        this.pool.getConnection().close();
        await().until(() -> this.pool.getHikariPoolMXBean().getTotalConnections() == 10);
        this.reserves.postProcessAfterInitialization(this.pool, "pool");
    }

    @AfterEach
    void endTasks() {
        this.tasks.forEach((task) -> task.thread.shutdownNow());
    }

    @Test
    void typesShareHalfOfThePoolAndEachGetsOneConnectionUpToFourFifths() throws Exception {
        Connection first = new Task("a").borrow();
        occupy("a", 4);
        assertDenied(new Task("a"));
        occupy("b", 1);
        assertDenied(new Task("b"));
        occupy("c", 1);
        occupy("d", 1);
        assertDenied(new Task("e"));
        assertThat(this.reserves.isShareExhausted("e", false)).isTrue();

        first.close();
        assertThat(this.reserves.isShareExhausted("e", false)).isFalse();
        occupy("e", 1);
    }

    @Test
    void urgentMessagesExceedTheShareButLeaveRoomForOtherTypesAndCalls() throws Exception {
        occupy("a", 5);
        assertDenied(new Task("a"));
        assertThat(this.reserves.isShareExhausted("a", true)).isFalse();
        new Task("a", false, true).borrow();
        new Task("a", false, true).borrow();
        assertDenied(new Task("a", false, true));
        occupy("b", 1);
        assertDenied(new Task("b", false, true));
        assertThat(this.pool.getHikariPoolMXBean().getActiveConnections()).isEqualTo(8);
    }

    @Test
    void oneTaskAtATimeNestsBeyondTheShare() throws Exception {
        occupy("a", 5);
        try (Connection _ = this.tasks.getFirst().borrow()) {
            assertDenied(this.tasks.get(1));
            this.tasks.getFirst().borrow().close();
        }
        this.tasks.get(1).borrow();
    }

    @Test
    void taskThatHasNotBegunDoesNotWaitForTheTimeoutOfThePool() throws Exception {
        occupy("a", 5);
        this.pool.setConnectionTimeout(Duration.ofHours(1).toMillis());
        assertThatExceptionOfType(ExecutionException.class).isThrownBy(new Task("a", true)::borrow)
            .withMessageContaining("deferred");
    }

    @Test
    void backgroundWorkLeavesHalfOfTheReserveToCalls() throws Exception {
        this.reserves.enable(2);
        for (int i = 0; i < 10; i++) {
            this.pool.getConnection();
        }
        this.pool.setConnectionTimeout(30_000);
        occupy("a", 1);
        this.pool.setConnectionTimeout(250);
        assertThatExceptionOfType(ExecutionException.class).isThrownBy(new Task("b")::borrow)
            .withCauseInstanceOf(SQLTransientConnectionException.class);
        this.pool.setConnectionTimeout(30_000);
        Task call = new Task("call");
        call.thread.execute(() -> Objects.requireNonNull(BackgroundScope.current()).close());
        call.borrow();
    }

    @Test
    void deferredTaskIsAheadOfThoseThatHaveWaitedLess() throws Exception {
        ConnectionBudget budget = new ConnectionBudget(() -> 1);
        long deferredAt = Time.nanos();
        ConnectionBudget.Allocation held = new Task("a").acquire(budget).get(1, TimeUnit.MINUTES);
        Future<ConnectionBudget.Allocation> later = new Task("a").acquire(budget);
        await().until(() -> budget.update() == 1);
        Task deferred = new Task("a", true);
        deferred.thread.execute(() -> Objects.requireNonNull(BackgroundScope.current()).setDeferredAt(deferredAt));
        Future<ConnectionBudget.Allocation> repeated = deferred.acquire(budget);
        await().until(() -> budget.update() == 2);

        budget.release(held);

        await().until(() -> repeated.isDone() || later.isDone());
        assertThat(later.isDone()).isFalse();
    }

    private void occupy(String type, int connections) throws Exception {
        for (int i = 0; i < connections; i++) {
            new Task(type).borrow();
        }
    }

    private static void assertDenied(Task task) {
        assertThatExceptionOfType(ExecutionException.class).isThrownBy(task::borrow)
            .withCauseInstanceOf(SQLTransientConnectionException.class)
            .withMessageContaining("hold their share");
    }

    private final class Task {

        private final ExecutorService thread = Executors.newSingleThreadExecutor();

        Task(String type) {
            this(type, false);
        }

        Task(String type, boolean deferrable) {
            this(type, deferrable, false);
        }

        Task(String type, boolean deferrable, boolean urgent) {
            ConnectionBudgetTest.this.tasks.add(this);
            this.thread.execute(() -> {
                BackgroundScope.open(type, urgent, () -> deferrable);
                ConnectionBudgetTest.this.reserves.attach(null);
            });
        }

        Future<ConnectionBudget.Allocation> acquire(ConnectionBudget budget) {
            return this.thread.submit(() -> budget.acquire(BackgroundScope.current(), Time.after(Duration.ofHours(1))));
        }

        Connection borrow() throws Exception {
            return this.thread.submit(() -> ConnectionBudgetTest.this.pool.getConnection()).get(1, TimeUnit.MINUTES);
        }

    }

}
