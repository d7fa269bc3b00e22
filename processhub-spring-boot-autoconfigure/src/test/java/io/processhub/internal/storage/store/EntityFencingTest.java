package io.processhub.internal.storage.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.TestEntityStores;
import io.processhub.internal.support.time.Time;
import io.processhub.runtime.StoredState;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.datasource.DelegatingDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which members {@link StateRows} lets write the entry of an entity. */
@Tag("entities")
@Tag("state")
class EntityFencingTest {

    private static final ChildKey KEY = EntityKeys.of("wallet", "42");

    private static final int ANN = 1;

    private static final int BOB = Integer.MAX_VALUE - 1;

    private @Nullable StoredState entry;

    private StoredState send(int writer, long epoch, StateCommand command) {
        this.entry = StateRows.applyToEntity(command, this.entry, writer);
        return StateRows.entityResponse(new StateClaim(KEY, EntityKeys.START_ID, epoch), this.entry, writer);
    }

    private StoredState open(int writer, long epoch) {
        return send(writer, epoch, new StateCommand.Open(new StateClaim(KEY, EntityKeys.START_ID, epoch)));
    }

    /** Write the writer's ID as the state, and return whether that is confirmed. */
    private boolean saves(int writer, StoredState opened) {
        StoredState state = new StoredState(EntityKeys.START_ID, opened.epoch(), opened.version() + 1,
                new byte[] { (byte) writer });
        StoredState response = send(writer, opened.epoch(), new StateCommand.Save(KEY, state));
        return response.epoch() == state.epoch() && response.version() == state.version();
    }

    @Test
    void anEpochBelongsToTheMemberThatOpenedItFirst() {
        StoredState opened = open(ANN, 5);
        assertThat(open(BOB, 5).epoch()).isGreaterThan(5);
        assertThat(open(ANN, 5)).isEqualTo(opened);
        assertThat(saves(ANN, opened)).isTrue();
        StoredState next = open(BOB, 7);
        assertThat(next.bytes()).containsExactly(ANN);
        assertThat(saves(ANN, opened)).isFalse();
        assertThat(saves(BOB, next)).isTrue();
    }

    @Test
    void aStaleInstanceCannotWriteAfterTheEntryWasRemovedOrCreatedAgain() {
        for (long epoch : new long[] { 4, 5 }) {
            this.entry = null;
            StoredState stale = open(BOB, 5);
            send(ANN, 6, new StateCommand.Forget(KEY, open(ANN, 6).epoch()));
            assertThat(saves(BOB, stale)).isFalse();
            assertThat(this.entry).isNull();
            assertThat(saves(ANN, open(ANN, epoch))).isTrue();
            assertThat(saves(BOB, stale)).isFalse();
            assertThat(Objects.requireNonNull(this.entry).bytes()).containsExactly(ANN);
        }
    }

    @Test
    void aDelayedRemovalLeavesAStateAlone() {
        assertThat(saves(ANN, open(ANN, 5))).isTrue();
        assertThat(send(ANN, 5, new StateCommand.Forget(KEY, 5)).bytes()).containsExactly(ANN);
    }

    @Test
    void fencedRowsCostABatchOneExtraRead() {
        AtomicInteger operations = new AtomicInteger();
        DataSource database = new DelegatingDataSource(H2Databases.inMemory()) {
            @Override
            public Connection getConnection() throws SQLException {
                operations.incrementAndGet();
                return super.getConnection();
            }
        };
        DurableTables tables = new DurableTables(DurableTables.PREFIX);
        tables.create(database);
        StateRows rows = new StateRows(TestEntityStores.of(database, tables, "hub", TestApplications.LONG), null,
                new WriteMonitor(Time::nanos), InstantSource.system());
        Function<Stream<StateCommand>, Map<ChildKey, StoredState>> execute = (commands) -> rows
            .update(commands.map((command) -> new StateRows.Request(command.key(), command, Attachments.NONE, false, 0))
                .toList());
        List<ChildKey> keys = IntStream.range(0, 100).mapToObj((i) -> EntityKeys.of("wallet", "w" + i)).toList();
        List<ChildKey> fenced = List.of(keys.get(7), keys.get(70));
        long version = execute
            .apply(keys.stream()
                .map((key) -> new StateCommand.Open(
                        new StateClaim(key, EntityKeys.START_ID, fenced.contains(key) ? 6 : 5))))
            .get(keys.getFirst())
            .version();
        StoredState state = new StoredState(EntityKeys.START_ID, 5, version + 1, new byte[] { 1 });
        operations.set(0);
        Map<ChildKey, StoredState> results = execute
            .apply(keys.stream().map((key) -> new StateCommand.Save(key, state)));
        assertThat(operations).hasValue(2);
        assertThat(keys).filteredOn((key) -> results.get(key).version() != state.version()).isEqualTo(fenced);
        assertThat(keys).filteredOn((key) -> Objects.requireNonNull(rows.peek(key)).bytes() == null).isEqualTo(fenced);
    }

}
