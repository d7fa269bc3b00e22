package io.processhub.internal.core.protocol;

import java.util.List;

import io.processhub.ChildRecord;
import io.processhub.internal.core.metadata.Pauses;
import org.jspecify.annotations.Nullable;

/**
 * Makes the database decide which start of a child is the current one, so that the sides
 * of a partition cannot disagree.
 * <p>
 * Each start, and each new block of epochs, is stored before it is used, and a new start
 * takes its epoch from the clock. A member therefore knows a later block than the
 * database only if the database has lost commits. In every other disagreement, the member
 * is outdated. A lost stop stays lost, because the child's state and rows have returned
 * with its start.
 */
public final class StartFencing {

    /**
     * The minimum step in the version that marks a record whose stop the database has
     * lost.
     */
    public static final long REVIVAL = 1L << 32;

    private StartFencing() {
    }

    /**
     * Return whether a start that is known under an epoch has been stopped or replaced.
     */
    public static boolean hasEnded(@Nullable ChildRecord stored, long startId, long epoch) {
        return stored != null && ((stored.startId() == startId) ? stored.isRemoved()
                : !stored.isRemoved() || DurableRecords.block(stored.epoch()) >= DurableRecords.block(epoch));
    }

    /**
     * Return what to store for a change of a record, or {@code null} if the change must
     * be rejected.
     * @param before the record that the writer has changed
     */
    public static @Nullable ChildRecord merge(@Nullable ChildRecord stored, @Nullable ChildRecord before,
            ChildRecord after) {
        if (stored == null) {
            return after;
        }
        if (stored.startId() != after.startId()) {
            boolean newStart = stored.isRemoved() && (before == null || before.startId() != after.startId())
                    && (after.isRemoved() || follows(after, before, stored));

            return (after.epoch() > stored.epoch() && (newStart || stored.isRemoved() && lacks(stored, before))) ? after
                    : after.isRemoved() && stored.isRemoved() ? stored : null;
        }
        ChildRecord latest = after.withLaterSpecOf(stored);
        return (stored.isRemoved() && !after.isRemoved()) ? null
                : copy(latest, Math.max(stored.epoch(), after.epoch()), Math.max(stored.version(), after.version()));
    }

    /**
     * Return whether a start is later than a stopped one. Restoring an outdated copy
     * raises the record's epoch, so only its claims count, unless the writer has compared
     * it with the stopped start.
     */
    private static boolean follows(ChildRecord row, @Nullable ChildRecord before, ChildRecord stopped) {
        return before != null && before.startId() == stopped.startId()
                || row.claims().stream().anyMatch((claim) -> claim.epoch() > stopped.epoch());
    }

    /**
     * Return whether the database has lost a change that a member knew before it read the
     * stored record.
     */
    public static boolean lacks(@Nullable ChildRecord stored, @Nullable ChildRecord known) {
        if (known == null || !DurableRecords.isDurable(known) || hasEnded(stored, known.startId(), known.epoch())) {
            return false;
        }
        return !known.isRemoved() && (stored == null || known.withLaterSpecOf(stored) == known
                && (DurableRecords.block(known.epoch()) > DurableRecords.block(stored.epoch())
                        || stored.withLaterSpecOf(known) != stored));
    }

    /**
     * Return the command that brings an outdated record up to date, or {@code null} if it
     * is not outdated.
     */
    public static @Nullable RegistryCommand adoption(@Nullable ChildRecord stored, @Nullable ChildRecord known) {
        if (stored == null || stored.isRemoved() && (known == null || known.isRemoved())
                || known != null && !DurableRecords.isDurable(known) || lacks(stored, known)) {
            return null;
        }
        if (known == null || known.isRemoved() || hasEnded(stored, known.startId(), known.epoch())) {
            ChildRecord latest = (known != null && known.isNewerThan(stored)) ? known : stored;
            long step = (latest == known && !stored.isRemoved()) ? 2 * REVIVAL : RegistryCommand.UNSEEN;
            return new RegistryCommand.Restore(copy(stored, latest.epoch(), latest.version() + step),
                    DurableRecords.nextEpoch(stored, 0));
        }
        if (stored.revision() > known.revision() && !known.withOwnPause(stored.spec()).equals(known.spec())) {
            return new RegistryCommand.ChangeSpec(stored.spec(), stored.revision());
        }
        return (stored.pauseRevision() > known.pauseRevision()) ? new RegistryCommand.SetPaused(stored.key(),
                stored.startId(), Pauses.isRequested(stored), stored.pauseRevision()) : null;
    }

    private static ChildRecord copy(ChildRecord row, long epoch, long version) {
        return new ChildRecord(row.spec(), epoch, version, List.of(), row.startId(), row.removedAt(), row.revision());
    }

}
