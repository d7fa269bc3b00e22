package io.processhub.internal.storage.store;

import java.util.List;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.runtime.StoredState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("state")
@Tag("quorum")
class StateCopyTest {

    private static final ChildKey KEY = EntityKeys.of("cart", "1");

    private static StateCopy open(StateCopy entry, long epoch, long now, int member, boolean leased) {
        return StateCopy
            .apply(new StateCommand.Open(new StateClaim(KEY, 0, epoch, new Lineage(now, 0, member, 1, leased))), entry);
    }

    /** Return the next write of the instance that has opened an entry. */
    private static StateCommand next(StateCopy entry, int value) {
        return new StateCommand.Save(claimOf(entry), entry.version() + 1, new byte[] { (byte) value });
    }

    private static StateClaim claimOf(StateCopy entry) {
        return new StateClaim(KEY, entry.startId(), entry.epoch()).continuing(entry.lineage(), entry.last());
    }

    private static StateCopy write(StateCopy entry, int... values) {
        StateCopy result = entry;
        for (int value : values) {
            result = StateCopy.apply(next(result, value), result);
        }
        return result;
    }

    private static StateCopy delete(StateCopy entry, long now) {
        return StateCopy.apply(new StateCommand.Save(claimOf(entry).with(entry.lineage().deleted(now)),
                entry.version() + 1, StateEnvelope.decode(null).encode()), entry);
    }

    private static StateCopy merge(StateCopy one, StateCopy other) {
        assertThat(one.merge(other)).isEqualTo(other.merge(one));
        StateCopy merged = one.merge(other);
        for (StateCopy repeated : List.of(one, other)) {
            // A repeated merge keeps the state, but may fence its instance once.
            StateCopy again = merged.merge(repeated);
            assertThat(again.bytes()).isEqualTo(merged.bytes());
            assertThat(again.version()).isEqualTo(merged.version());
            assertThat(again.merge(repeated)).isEqualTo(again);
        }
        return merged;
    }

    private final StateCopy real = write(open(null, 5, 100, 1, false), 42);

    @ParameterizedTest
    @ValueSource(longs = { 5, 6, 2000 })
    void instanceThatStartedEmptyLosesEvenIfItsWriteOvertakesTheMerge(long epoch) {
        StateCopy empty = write(open(null, epoch, 200, 2, false), 1, 2, 3);
        assertThat(List.of(merge(this.real, empty), StateCopy.apply(next(empty, 4), this.real)))
            .allSatisfy((result) -> {
                assertThat(result.bytes()).containsExactly(42);
                assertThat(result.epoch()).isGreaterThan(epoch);
                assertThat(result.discarded()).isTrue();
            });
    }

    @Test
    void runningInstanceContinuesItsHistoryAfterItsEntryWasLost() {
        StateCopy merged = merge(this.real, StateCopy.apply(next(this.real, 43), null));
        assertThat(merged.bytes()).containsExactly(43);
        assertThat(merged.epoch()).isEqualTo(5);
        assertThat(merged.discarded()).isFalse();
    }

    @Test
    void entryThatAWriteHasRecreatedHasNoConflictWithTheStateThatItContinues() {
        StateCopy moved = open(this.real, 6, 200, 2, false);
        StateCopy reopened = open(moved, 7, 300, 3, false);
        StateCopy changed = StateCopy.apply(next(moved, 43), null);
        StateCopy restored = StateCopy.apply(new StateCommand.Save(claimOf(moved), moved.version(), moved.bytes()),
                null);
        assertThat(merge(changed, reopened).discarded()).isFalse();
        assertThat(merge(restored, write(reopened, 44)).discarded()).isFalse();
        assertThat(merge(changed, write(reopened, 44)).discarded()).isTrue();
    }

    @Test
    void underAQuorumTheLaterEpochWinsOverUnconfirmedWrites() {
        assertThat(merge(write(this.real, 1, 2, 3), write(open(this.real, 6, 200, 2, true), 50)).bytes())
            .containsExactly(50);
    }

    @Test
    void stateWithoutLineageWinsOverOneThatBeganEmpty() {
        StateCopy old = StateCopy.of(this.real.state());
        assertThat(merge(old, write(open(null, 9, 200, 2, false), 1, 2)).bytes()).containsExactly(42);
    }

    @Test
    void childThatAnotherClusterStartedTooKeepsItsStateButARestartedOneDoesNot() {
        StoredState second = new StoredState(8, 900, 1, new byte[] { 1 });
        StateCopy merged = merge(this.real, StateCopy.of(second, new Lineage(200, 0, 2, 77, false)));
        assertThat(merged.bytes()).containsExactly(42);
        assertThat(merged.startId()).isEqualTo(8);
        assertThat(merge(this.real, StateCopy.of(second, new Lineage(200, 0, 2, 1, true))).bytes()).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void stateOfANewStartWinsOverAnInstanceThatMissedTheStop(boolean beganEmpty) {
        StateCopy stale = write(open(beganEmpty ? null : this.real, 2000, 150, 3, false), 1, 2);
        StateCopy merged = merge(stale, StateCopy.of(new StoredState(8, 900, 1, new byte[] { 7 }),
                new Lineage(200, 0, 2, 1, false).startedAs(false, 180)));
        assertThat(merged.bytes()).containsExactly(7);
        assertThat(merged.epoch()).isGreaterThan(2000);
        assertThat(merged.discarded()).isFalse();
        assertThat(merge(merged, stale).bytes()).as("after a third side has merged").containsExactly(7);
    }

    @ParameterizedTest
    @ValueSource(longs = { 0, 50 })
    void childThatBothSidesStartedKeepsTheEarlierState(long stoppedAt) {
        StateCopy empty = StateCopy.of(new StoredState(8, 900, 0, null),
                new Lineage(200, 0, 2, 1, false).startedAs(false, stoppedAt));
        assertThat(merge(this.real, empty).bytes()).containsExactly(42);
        StateCopy merged = merge(this.real, write(empty, 1, 2));
        assertThat(merged.bytes()).containsExactly(42);
        assertThat(merged.discarded()).isTrue();
    }

    @Test
    void deletionEndsEarlierHistoriesOnly() {
        StateCopy deleted = delete(open(null, 6, 200, 2, false), 300);
        assertThat(StateCopy.apply(new StateCommand.Forget(KEY, 6), deleted)).isSameAs(deleted);
        StateCopy stale = write(open(this.real, 2000, 400, 1, false), 1, 2, 3);
        assertThat(merge(deleted, stale).hasContent()).isFalse();
        assertThat(merge(write(open(deleted, 7, 500, 2, false), 9), stale).bytes()).containsExactly(9);
        assertThat(merge(deleted, write(open(null, 7, 500, 3, false), 8)).bytes()).containsExactly(8);
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void repeatedMergeUndoesNoLaterWriteOrDeletion(boolean leased) {
        StateCopy sent = write(this.real, 1, 2, 3);
        StateCopy reopened = open(merge(sent, write(open(this.real, 6, 200, 2, leased), 50)), 9, 300, 3, leased);
        assertThat(merge(write(reopened, 51), sent).bytes()).containsExactly(51);
        assertThat(merge(delete(reopened, 400), sent).hasContent()).isFalse();
    }

    @Test
    void removalOfAnEmptyEntityDoesNotRemoveTheRealState() {
        assertThat(StateCopy.apply(new StateCommand.Forget(KEY, 2000), this.real)).isSameAs(this.real);
    }

    @Test
    void repeatedCheckpointsOfAnUnchangedStateDoNotOutweighAChange() {
        StateCopy merged = merge(write(this.real, 43), write(open(this.real, 6, 200, 2, false), 42, 42, 42));
        assertThat(merged.bytes()).containsExactly(43);
        assertThat(merged.discarded()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void onlyANewStartDiscardsTheStateOfAnotherStart(boolean resumed) {
        StateCopy opened = StateCopy.apply(
                new StateCommand.Open(
                        new StateClaim(KEY, 8, 900, new Lineage(200, 0, 2, 1, false).startedAs(resumed, 0))),
                this.real);
        assertThat(opened.startId()).isEqualTo(8);
        assertThat(opened.hasContent()).isEqualTo(resumed);
    }

    /** The first instance of the new start failed before it had opened the entry. */
    @ParameterizedTest
    @ValueSource(longs = { 50, 150 })
    void restartedInstanceDiscardsAStateThatBeganBeforeAKnownStop(long stoppedAt) {
        StateCopy opened = StateCopy.apply(
                new StateCommand.Open(
                        new StateClaim(KEY, 8, 900, new Lineage(200, 0, 2, 1, false).startedAs(true, stoppedAt))),
                this.real);
        assertThat(opened.hasContent()).isEqualTo(stoppedAt < this.real.lineage().origin());
    }

    /**
     * A member whose clock was ahead recorded the stop. A merge has since given the state
     * the start ID of the other side.
     */
    @Test
    void restartedInstanceKeepsAStateThatFollowsTheSameStop() {
        StateCopy own = StateCopy.of(new StoredState(7, 900, 1, new byte[] { 42 }),
                new Lineage(200, 0, 2, 1, false).startedAs(false, 260));
        StateClaim claim = new StateClaim(KEY, 8, 901, new Lineage(400, 0, 2, 1, false).startedAs(true, 260));
        assertThat(StateCopy.apply(new StateCommand.Open(claim), own).bytes()).containsExactly(42);
    }

    @Test
    void newStartReportsThatItReplacesAStateUnlessAStopPrecededIt() {
        assertThat(startAgain(this.real, 0).discarded()).isTrue();
        assertThat(startAgain(this.real, 150).discarded()).isFalse();
        assertThat(startAgain(open(null, 5, 100, 1, false), 0).discarded()).isFalse();
        assertThat(startAgain(StateCopy.of(this.real.state(), Lineage.RELOADED), 0).discarded()).isFalse();
    }

    private static StateCopy startAgain(StateCopy entry, long stoppedAt) {
        StateCommand start = new StateCommand.Open(
                new StateClaim(KEY, 7, 6, new Lineage(200, 0, 2, 1, false).startedAs(false, stoppedAt)));
        StateCopy response = StateCopy.apply(start, entry).responseTo(start, entry);
        assertThat(response.bytes()).isNull();
        return response;
    }

}
