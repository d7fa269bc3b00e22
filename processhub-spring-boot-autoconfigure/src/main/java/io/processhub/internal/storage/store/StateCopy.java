package io.processhub.internal.storage.store;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import io.processhub.internal.core.key.ChildTraits;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the state map, and the rules for changing and merging it. The epoch only
 * fences writers. It does not decide which state survives a merge, because an instance
 * that found no state has a high epoch too.
 * <p>
 * The first four components are those of {@link StoredState}.
 *
 * @param last the last write that changed the state or the alarm
 * @param base the last write of the previous instance that these bytes include
 * @param discarded whether a merge has discarded changes and no member has reported it
 * yet
 * @param older the last writes of some instances before the base, newest first
 */
public record StateCopy(long startId, long epoch, long version, byte @Nullable [] bytes, Lineage lineage, Write last,
        Write base, boolean discarded, List<Write> older) {

    private static final int MAX_OLDER = 8;

    private static final byte[] EMPTY = StateEnvelope.decode(null).encode();

    /** Identifies a write. */
    public record Write(long epoch, int member, long version) {

        public static final Write NONE = new Write(0, 0, 0);

        boolean includes(Write other) {
            return this.epoch == other.epoch && (this.member == other.member || other.member == 0)
                    && this.version >= other.version;
        }

    }

    public StateCopy {
        if (bytes != null && last.equals(Write.NONE)) {
            last = new Write(epoch, lineage.opener(), version);
        }
    }

    public static StateCopy of(StoredState state) {
        return of(state, Lineage.UNKNOWN);
    }

    public static StateCopy of(StoredState state, Lineage lineage) {
        return new StateCopy(state.startId(), state.epoch(), state.version(), state.bytes(), lineage, Write.NONE,
                Write.NONE, false, List.of());
    }

    /**
     * Return the entry for a write. It names the state that its instance has loaded, so
     * that a merge reports no conflict with a copy of that state.
     */
    private static StateCopy writtenBy(StateCommand.Save save) {
        StoredState state = save.state();
        Write last = (state.version() == save.loaded().version()) ? save.loaded() : Write.NONE;
        return new StateCopy(state.startId(), state.epoch(), state.version(), state.bytes(), save.lineage(), last,
                save.loaded(), false, List.of());
    }

    public StoredState state() {
        return new StoredState(this.startId, this.epoch, this.version, this.bytes);
    }

    public boolean hasContent() {
        return this.bytes != null && !Arrays.equals(this.bytes, EMPTY);
    }

    /**
     * Return an entry after a command.
     * @return the same instance if nothing changes, or {@code null} if no entry remains
     */
    public static @Nullable StateCopy apply(StateCommand command, @Nullable StateCopy current) {
        return switch (command) {
            case StateCommand.Open open ->
                (current != null) ? current.open(open.claim()) : of(open.apply(null), open.claim().lineage());
            case StateCommand.Save save -> {
                StateCopy written = writtenBy(save);
                yield (current != null) ? current.write(written) : written;
            }
            case StateCommand.Forget forget -> (current == null || current.isRemovedBy(forget)) ? null
                    : forget.isCheck() ? current.withDiscarded(false) : current;
        };
    }

    /** Return the part of this entry that the sender of a command needs. */
    public StateCopy responseTo(StateCommand command, @Nullable StateCopy before) {
        boolean open = command instanceof StateCommand.Open;
        return new StateCopy(this.startId, this.epoch, this.version, open ? this.bytes : null, this.lineage,
                open ? this.last : Write.NONE, Write.NONE,
                before != null && (before.discarded && !this.discarded
                        || command instanceof StateCommand.Open(StateClaim claim) && !claim.onlyStart()
                                && !claim.lineage().resumed() && replacedWithoutStop(before)),
                List.of());
    }

    /**
     * Return whether a new start has replaced the state of a child that may still run.
     * The hub accepts such a start if the child's registry record was lost. An entry
     * without a cluster may instead be left over in the database.
     */
    private boolean replacedWithoutStop(StateCopy before) {
        return this.bytes == null && before.hasContent() && before.lineage.cluster() != 0
                && this.lineage.stoppedAt() == 0;
    }

    /** An entity's entry stays while it has a state or records a recent deletion. */
    private boolean isRemovedBy(StateCommand.Forget forget) {
        return this.epoch <= forget.epoch() && (!ChildTraits.of(forget.key()).stateOutlivesRecord()
                || StateEnvelope.decode(this.bytes).isEmpty() && this.lineage.deletedAt() <= forget.deletedBefore());
    }

    private StateCopy open(StateClaim claim) {
        if (this.epoch > claim.epoch() || this.epoch == claim.epoch() && this.startId != claim.startId()) {
            return this;
        }
        // A child that has already run keeps the state of another start only if two sides
        // or clusters may have started it and then merged.
        boolean stopped = claim.onlyStart() || claim.lineage().certainlyFollowsStopOf(this.lineage)
                || claim.lineage().leased() && claim.lineage().cluster() == this.lineage.cluster();
        if (this.startId != claim.startId() && (stopped || !claim.lineage().resumed() || this.lineage.cluster() == 0)) {
            return of(StoredState.opened(null, claim.startId(), claim.epoch()), claim.lineage());
        }
        StateCopy opened = new StateCopy(claim.startId(), claim.epoch(), this.version, this.bytes,
                this.lineage.openedBy(claim.lineage()), this.last, this.base, false, this.older);
        return opened.equals(this) ? this : opened;
    }

    private StateCopy write(StateCopy written) {
        boolean unknown = written.lineage.equals(Lineage.UNKNOWN);
        if (!unknown && written.epoch >= this.epoch && !isOpenedBy(written.epoch, written.lineage)) {
            // The instance opened another copy of this entry, for example during a
            // partition.
            return merge(written);
        }
        if (!written.state().isNewerThan(state())) {
            return this;
        }
        Write change = StateEnvelope.haveSameState(this.bytes, written.bytes) ? this.last : written.last;
        return new StateCopy(written.startId, written.epoch, written.version, written.bytes,
                (unknown || this.lineage.deletedAt() > written.lineage.deletedAt()) ? this.lineage : written.lineage,
                change, change.includes(this.last) ? this.base : this.last, this.discarded,
                change.includes(this.last) ? this.older
                        : Stream.concat(Stream.of(this.base), this.older.stream())
                            .filter((write) -> !write.equals(Write.NONE))
                            .limit(MAX_OLDER)
                            .toList());
    }

    /** Return whether this is the entry that an instance has opened. */
    public boolean isOpenedBy(long epoch, Lineage instance) {
        return this.epoch == epoch && (this.lineage.equals(Lineage.UNKNOWN) || this.lineage.equals(Lineage.RELOADED)
                || instance.equals(Lineage.UNKNOWN) || this.lineage.opener() == instance.opener()
                        && (this.lineage.origin() == instance.origin() || this.lineage.predates(instance.deletedAt())));
    }

    /**
     * Merge two copies of an entry. The result's epoch fences the instance of the copy
     * that loses, so that it restarts from the surviving state.
     */
    public StateCopy merge(StateCopy other) {
        StateCopy later = (other.epoch > this.epoch) ? other : this;
        if (this.startId != other.startId && this.lineage.isSeparatedByStop(other.lineage)) {
            // A stop ends the state. Report a conflict if the stop is only assumed.
            StateCopy earlier = (later == this) ? other : this;
            return later.withDiscarded(
                    later.discarded || earlier.hasContent() && !later.lineage.followsStopOf(earlier.lineage));
        }
        long deletedAt = Math.max(this.lineage.deletedAt(), other.lineage.deletedAt());
        int order = compare(other, deletedAt);
        StateCopy winner = (order == 0) ? later : (order > 0) ? this : other;
        StateCopy loser = (winner == this) ? other : this;
        boolean keepsEpoch = winner.epoch > loser.epoch
                || winner.epoch == loser.epoch && winner.lineage.equals(loser.lineage);
        Lineage kept = winner.lineage;
        return new StateCopy(later.startId, keepsEpoch ? winner.epoch : loser.epoch + 1, winner.version, winner.bytes,
                new Lineage(kept.origin(), deletedAt, keepsEpoch ? kept.opener() : 0, kept.cluster(), kept.leased(),
                        kept.resumed(), kept.stoppedAt(), kept.called()),
                winner.last, winner.base,
                this.discarded || other.discarded || loser.hasContent() && !loser.lineage.predates(deletedAt)
                        && !kept.followsStopOf(loser.lineage) && !winner.includes(loser),
                winner.older);
    }

    /**
     * Return a positive number if this copy's state should survive, and 0 if either may.
     */
    private int compare(StateCopy other, long deletedAt) {
        if (this.lineage.predates(deletedAt) != other.lineage.predates(deletedAt)) {
            return this.lineage.predates(deletedAt) ? -1 : 1;
        }
        if (this.lineage.followsStopOf(other.lineage) != other.lineage.followsStopOf(this.lineage)) {
            return this.lineage.followsStopOf(other.lineage) ? 1 : -1;
        }
        if (!this.lineage.sharesHistoryWith(other.lineage)) {
            return compareHistories(other);
        }
        // Under a quorum strategy, a later epoch lacks only unconfirmed writes of an
        // earlier one. Otherwise both sides were active, and the one with more writes
        // has more to lose.
        int epochs = Long.compare(this.last.epoch(), other.last.epoch());
        int writes = Long.compare(this.last.version(), other.last.version());
        if (epochs == 0 && writes == 0 && this.epoch == other.epoch) {
            return Long.compare(this.version, other.version);
        }
        return (epochs != 0 && (writes == 0 || this.lineage.leased() || other.lineage.leased())) ? epochs : writes;
    }

    /** The later history began only because the state of the earlier one was missing. */
    private int compareHistories(StateCopy other) {
        return (hasContent() && other.hasContent()) ? Long.compare(other.lineage.origin(), this.lineage.origin())
                : Boolean.compare(hasContent(), other.hasContent());
    }

    private boolean includes(StateCopy other) {
        // An instance's writes also include what it has loaded.
        Write loaded = (other.lineage.opener() != 0) ? new Write(other.epoch, other.lineage.opener(), other.version)
                : other.last;
        return this.lineage.sharesHistoryWith(other.lineage)
                && (Stream.concat(Stream.of(this.last, this.base), this.older.stream())
                    .anyMatch((write) -> write.includes(other.last) || write.includes(loaded))
                        || this.lineage.origin() != other.lineage.origin() && Arrays.equals(this.bytes, other.bytes));
    }

    private StateCopy withDiscarded(boolean value) {
        return (value == this.discarded) ? this : new StateCopy(this.startId, this.epoch, this.version, this.bytes,
                this.lineage, this.last, this.base, value, this.older);
    }

}
