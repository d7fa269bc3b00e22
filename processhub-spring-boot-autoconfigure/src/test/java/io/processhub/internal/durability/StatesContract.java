package io.processhub.internal.durability;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.durability.DurableTables;
import io.processhub.durability.JdbcStates;
import io.processhub.runtime.StoredState;
import io.processhub.support.LongRun;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that the state store must pass on every supported database. */
abstract class StatesContract {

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
        this.states = new JdbcStates(this.database, tables, "hub", Duration.ofSeconds(30));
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

    @Test
    void stateSurvivesRoundTrip() {
        save(state(Long.MIN_VALUE + 1, 1L << 52, 3, (byte) 0, (byte) -1, (byte) 127));
        assertThat(load()).usingRecursiveComparison()
            .isEqualTo(state(Long.MIN_VALUE + 1, 1L << 52, 3, (byte) 0, (byte) -1, (byte) 127));
        assertThat(this.states.load(ChildKey.of("other"))).isNull();
    }

    @Test
    void aNewerStateReplacesAnOlderOneAndNotTheOtherWayRound() {
        save(state(1, 5, 3, (byte) 3));
        save(state(1, 5, 4, (byte) 4));
        save(state(1, 5, 3, (byte) 3));
        assertThat(load().bytes()).containsExactly(4);
        save(state(1, 6, 1, (byte) 6));
        save(state(1, 5, 9, (byte) 9));
        assertThat(load().bytes()).as("a write from an older epoch is ignored").containsExactly(6);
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
            assertThat(older).succeedsWithin(Duration.ofSeconds(20));
        }
        assertThat(load().epoch()).isEqualTo(7);
    }

    /** Even rounds write the same keys in opposite orders, which must not deadlock. */
    @Test
    void theNewerEpochWinsWhenTwoFirstWritesRace() {
        JdbcStates other = new JdbcStates(this.database, new DurableTables(DurableTables.PREFIX), "hub",
                Duration.ofSeconds(30));
        Comparator<ChildKey> order = Comparator.comparing(ChildKey::value);
        for (int round = 0; round < LongRun.size(8, 200); round++) {
            Map<ChildKey, StoredState> older = new TreeMap<>(order);
            Map<ChildKey, StoredState> newer = new TreeMap<>((round % 2 == 0) ? order.reversed() : order);
            for (int i = 0; i < 10; i++) {
                older.put(ChildKey.of(round + "-" + i), state(1, 5, 9, (byte) 5));
                newer.put(ChildKey.of(round + "-" + i), state(1, 6, 1, (byte) 6));
            }
            Race.run(() -> this.states.save(older), () -> other.save(newer));
        }
        assertThat(
                new JdbcTemplate(this.database).queryForList("select distinct epoch from PROCESSHUB_STATE", Long.class))
            .containsExactly(6L);
    }

    @Test
    void aStateLargerThanABlobColumnIsStoredWhole() {
        for (int size : List.of(65_536, 70_000, 1 << 20)) {
            byte[] large = new byte[size];
            Arrays.fill(large, (byte) 'x');
            save(state(1, 1, size, large));
            assertThat(Objects.requireNonNull(load().bytes()).length).isEqualTo(size);
        }
    }

    @Test
    void manyLargeStatesAreWrittenAtOnce() {
        Map<ChildKey, StoredState> many = new HashMap<>();
        byte[] large = new byte[1 << 20];
        // This is only incompressible filler, so a fixed seed is sufficient.
        new Random(1).nextBytes(large);
        for (int i = 0; i < 12; i++) {
            many.put(ChildKey.of("child-" + i), state(1, 1, 1, large));
        }
        this.states.save(many);
        for (ChildKey key : many.keySet()) {
            StoredState found = this.states.load(key);
            assertThat((found != null) ? found.bytes() : null).isEqualTo(large);
        }
    }

    @Test
    void deletedStateIsNotLoaded() {
        save(state(1, 5, 3, (byte) 3));
        this.states.forget(List.of(KEY, ChildKey.of("other")));
        assertThat(this.states.load(KEY)).isNull();
    }

    @Test
    void hubsSharingTableAreIsolated() {
        save(state(1, 5, 3, (byte) 3));
        JdbcStates other = new JdbcStates(this.database, new DurableTables(DurableTables.PREFIX), "other",
                Duration.ofSeconds(30));
        assertThat(other.load(KEY)).isNull();
        other.forget(List.of(KEY));
        assertThat(this.states.load(KEY)).isNotNull();
    }

}
