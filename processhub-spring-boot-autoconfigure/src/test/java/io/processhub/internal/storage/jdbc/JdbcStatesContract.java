package io.processhub.internal.storage.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.StoredState;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.test.DurableStatesContract;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that the state store must pass on every supported database. */
@Tag("state")
@Tag("database")
@Tag("scaled")
abstract class JdbcStatesContract extends DurableStatesContract {

    private static final ChildKey KEY = ChildKey.of("EUR/USD");

    private DataSource database;

    private JdbcStates states;

    abstract DataSource database();

    @BeforeEach
    void createTables() {
        this.database = database();
        DurableTables tables = new DurableTables(DurableTables.PREFIX);
        tables.create(this.database);
        new JdbcTemplate(this.database).update("delete from PROCESSHUB_STATE");
        this.states = new JdbcStates(this.database, tables, "hub", Duration.ofMinutes(2));
    }

    @Override
    protected DurableStates store() {
        return new JdbcStates(this.database, new DurableTables(DurableTables.PREFIX), "hub", Duration.ofMinutes(2));
    }

    @Override
    protected int rounds() {
        return LongRun.size(8, 200);
    }

    private static StoredState state(long startId, long epoch, long version, byte... bytes) {
        return new StoredState(startId, epoch, version, bytes);
    }

    private void save(StoredState state) {
        this.states.save(Map.of(KEY, state));
    }

    private StoredState load() {
        StoredState found = this.states.load(KEY);
        if (found == null) {
            throw new AssertionError("no state");
        }
        return found;
    }

    /** The other side of a network partition may write concurrently. */
    @Test
    void concurrentlyWrittenNewerStateIsNotOverwritten() throws SQLException {
        save(state(1, 5, 1, (byte) 5));
        try (Connection other = this.database.getConnection()) {
            other.setAutoCommit(false);
            other.createStatement().executeUpdate("update PROCESSHUB_STATE set epoch = 7");
            CompletableFuture<Void> older = CompletableFuture.runAsync(() -> save(state(1, 6, 1, (byte) 6)));
            assertThat(older).as("waits for the row lock")
                .failsWithin(Duration.ofMillis(300))
                .withThrowableOfType(TimeoutException.class);
            other.commit();
            assertThat(older).succeedsWithin(TestApplications.LONG);
        }
        assertThat(load().epoch()).isEqualTo(7);
    }

    @Test
    void hubsSharingTableAreIsolated() {
        save(state(1, 5, 3, (byte) 3));
        JdbcStates other = new JdbcStates(this.database, new DurableTables(DurableTables.PREFIX), "other",
                Duration.ofMinutes(2));
        assertThat(other.load(KEY)).isNull();
        other.forget(List.of(KEY));
        assertThat(this.states.load(KEY)).isNotNull();
    }

}
