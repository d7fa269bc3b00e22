package io.processhub.internal.core.protocol;

import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.internal.core.metadata.Pauses;
import io.processhub.internal.core.metadata.ReservedMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Defines which parts of a registry record are persisted in the durable store, and how
 * the record is recovered after all members have been down. Claims are not persisted,
 * because the members that held them never return.
 */
public final class DurableRecords {

    /**
     * The version of a record that was loaded from the durable store and that no member
     * has taken over yet. It is lower than any other version. If a member still knows the
     * child and its claims, that member's record therefore takes precedence.
     */
    private static final long RECOVERED = -1;

    /**
     * The metadata entry of a child whose type is not durable. It is part of the spec
     * because the node that stores the record may not have the child's class.
     */
    private static final String DURABLE = "processhub.durable";

    private DurableRecords() {
    }

    /** Return a spec whose metadata reflects whether its type is durable. */
    public static ChildSpec marked(ChildSpec spec, boolean durable) {
        return durable ? ReservedMetadata.without(spec, Set.of(DURABLE)) : spec.metadata(DURABLE, "false");
    }

    /** Return the part of a spec's metadata that its tombstone must retain. */
    public static Map<String, String> marker(ChildSpec spec) {
        return isMarked(spec) ? Map.of(DURABLE, "false") : Map.of();
    }

    private static boolean isMarked(ChildSpec spec) {
        return "false".equals(spec.metadata().get(DURABLE));
    }

    /** Return whether a record belongs in the durable store. */
    public static boolean isDurable(ChildRecord row) {
        return !isMarked(row.spec());
    }

    /**
     * Create a record from persisted values. The record of a stopped child retains its
     * version, so that older updates of the child cannot supersede it.
     */
    public static ChildRecord recovered(ChildSpec spec, long epoch, long version, long startId, long removedAt,
            long revision) {
        return new ChildRecord(spec, epoch, (removedAt == 0) ? RECOVERED : version, List.of(), startId, removedAt,
                revision);
    }

    public static boolean isRecovered(ChildRecord row) {
        return row.version() == RECOVERED;
    }

    /**
     * Return whether a change must be persisted before it is acknowledged. That is the
     * case if the child was started, updated, paused, resumed or stopped. A new epoch is
     * persisted only when it enters a new block of {@link RegistryCommand#UNSEEN} epochs,
     * so most epochs need no write. After a full restart of the cluster,
     * {@link #nextEpoch} skips the rest of the block, so no epoch is reused.
     * @param before the previous record, or {@code null} if there was none
     */
    public static boolean mustPersist(@Nullable ChildRecord before, ChildRecord after) {
        return before == null || before.startId() != after.startId() || before.removedAt() != after.removedAt()
                || before.revision() != after.revision() || before.pauseRevision() != after.pauseRevision()
                || Pauses.isRequested(before) != Pauses.isRequested(after)
                || block(before.epoch()) != block(after.epoch());
    }

    public static long block(long epoch) {
        return Math.floorDiv(epoch, RegistryCommand.UNSEEN);
    }

    /**
     * Return the minimum epoch for the next claim. For a record that was loaded from the
     * durable store, it exceeds every epoch that may have been granted before the cluster
     * restarted.
     * @param fresh the epoch derived from the clock
     */
    public static long nextEpoch(ChildRecord row, long fresh) {
        return isRecovered(row) ? Math.max((block(row.epoch()) + 1) * RegistryCommand.UNSEEN, fresh) : row.epoch() + 1;
    }

}
