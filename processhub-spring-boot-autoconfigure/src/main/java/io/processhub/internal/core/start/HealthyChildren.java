package io.processhub.internal.core.start;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildRecord;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.membership.LocalMember;
import org.jspecify.annotations.Nullable;

/**
 * A summary of the children that have not crashed any member. {@link Quarantine} compares
 * a <em>suspect</em>, a child that may have crashed its member, with them. Epochs serve
 * as creation times here: a child's first epoch is derived from the clock, and grows only
 * slowly afterwards.
 */
final class HealthyChildren {

    /** Children that were created at most this far apart count as equally old. */
    private static final long SAME_AGE = LocalMember.epochsIn(Duration.ofMillis(200));

    private final Map<String, Group> byType = new HashMap<>();

    private static final class Group {

        private final Set<@Nullable Object> args = new HashSet<>();

        private final Set<Long> startIds = new HashSet<>();

        private long newestEpoch;

        private int size;

    }

    void add(ChildRecord row) {
        Group group = this.byType.computeIfAbsent(row.spec().type(), (_) -> new Group());
        group.args.add(row.spec().args());
        group.startIds.add(row.startId());
        group.newestEpoch = Math.max(group.newestEpoch, row.epoch());
        group.size++;
    }

    /**
     * Return whether the suspect resembles a healthy child. A healthy child must have the
     * same type and arguments, and the suspect must not have been created after all
     * healthy children of its type.
     */
    boolean includeTwinOf(ChildRecord suspect) {
        Group group = this.byType.get(suspect.spec().type());
        return group != null && group.args.contains(suspect.spec().args()) && !isNewer(suspect, group);
    }

    /**
     * Return whether a child that is suspected of crashing members differs from the
     * healthy children in one of these ways:
     * <ul>
     * <li>No healthy child has its type.</li>
     * <li>Most healthy children of its type have identical arguments, and none has the
     * same arguments as this child.</li>
     * <li>It was created recently, and is newer than every healthy child of its
     * type.</li>
     * </ul>
     * @param recentEpoch the smallest epoch of a child that counts as recently created
     */
    boolean differFrom(ChildRecord suspect, long recentEpoch) {
        if (EntityRanges.isRange(suspect.key())) {
            // Its age and type reveal nothing: it may have had no active entity at all.
            return false;
        }
        Group group = this.byType.get(suspect.spec().type());
        if (group == null) {
            return !this.byType.isEmpty();
        }
        return group.args.size() * 4 <= group.size && !group.args.contains(suspect.spec().args())
                || suspect.epoch() >= recentEpoch && isNewer(suspect, group);
    }

    private static boolean isNewer(ChildRecord suspect, Group group) {
        return suspect.epoch() > group.newestEpoch + SAME_AGE && !group.startIds.contains(suspect.startId());
    }

}
