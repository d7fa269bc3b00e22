package io.processhub.internal.core.registry;

import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;

import io.processhub.ChildEnding;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.protocol.DurableRecords;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.protocol.StartFencing;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a stop in effect when a partition heals. Under {@code divergence}, the other side
 * may have taken the child over, and its record then wins the merge with a higher epoch.
 * A start ID is never reused, so a member that has seen the stop can recognize that
 * record and correct it.
 */
public final class StoppedStarts {

    /** The stops whose tombstones have been replaced, oldest first. */
    private final SequencedMap<Start, Stop> stops = new LinkedHashMap<>();

    /** The records of new starts that an outdated record has overwritten. */
    private final Map<ChildKey, ChildRecord> displaced = new HashMap<>();

    private final BooleanSupplier quorumRequired;

    private record Start(ChildKey key, long id) {

        Start(ChildRecord row) {
            this(row.key(), row.startId());
        }

    }

    private record Stop(long time, long version, Ending ending) {
    }

    StoppedStarts(BooleanSupplier quorumRequired) {
        this.quorumRequired = quorumRequired;
    }

    /** Called when a record replaces another in the view. */
    void replaced(ChildRecord old, ChildRecord row) {
        if (this.quorumRequired.getAsBoolean()) {
            return;
        }
        if (old.isRemoved() && (!row.isRemoved() || row.startId() != old.startId())) {
            Ending.of(old)
                .map(ChildEnding::by)
                .map(Ending::stoppedBy)
                .filter((ending) -> !ending.isAutomatic())
                .ifPresent(
                        (ending) -> this.stops.put(new Start(old), new Stop(old.removedAt(), old.version(), ending)));
        }
        if (stopOf(row) == null) {
            this.displaced.remove(row.key());
        }
        else if (!old.isRemoved() && stopOf(old) == null) {
            this.displaced.put(row.key(), old);
        }
    }

    /**
     * Return the stop that makes a record outdated. The tombstone of a repeated stop is
     * outdated too, because its author may have missed a new start.
     */
    private @Nullable Stop stopOf(ChildRecord row) {
        Stop stop = this.stops.isEmpty() ? null : this.stops.get(new Start(row));
        return (stop != null && row.version() - stop.version() < StartFencing.REVIVAL
                && (!row.isRemoved() || row.removedAt() == stop.time())) ? stop : null;
    }

    /**
     * Return the command that corrects the record of a start that was stopped, or
     * {@code null} for any other record.
     */
    public @Nullable RegistryCommand correction(ChildRecord row) {
        Stop stop = stopOf(row);
        if (stop == null) {
            return null;
        }
        ChildRecord later = this.displaced.get(row.key());
        if (later == null) {
            return row.isRemoved() ? null
                    : new RegistryCommand.Withdraw(row.key(), row.startId(), stop.time(), stop.ending());
        }
        // Raise only the version, so that a concurrent stop still wins.
        return new RegistryCommand.Restore(new ChildRecord(later.spec(), row.epoch(), row.version() + 2, List.of(),
                later.startId(), 0, later.revision()), DurableRecords.nextEpoch(row, 0) - 1);
    }

    void expire(Instant before) {
        this.stops.values().removeIf((stop) -> stop.time() < before.toEpochMilli());
    }

    /**
     * Reduce the stops to a number, but forget only those from before a time.
     * @return whether any was forgotten
     */
    boolean trim(int max, Instant before) {
        int size = this.stops.size();
        for (var oldest = this.stops.values().iterator(); this.stops.size() > max && oldest.hasNext();) {
            if (oldest.next().time() < before.toEpochMilli()) {
                oldest.remove();
            }
        }
        return this.stops.size() < size;
    }

}
