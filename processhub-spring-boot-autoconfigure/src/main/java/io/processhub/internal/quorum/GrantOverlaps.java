package io.processhub.internal.quorum;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.internal.protocol.ChildTraits;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.protocol.EntityRanges;
import org.jspecify.annotations.Nullable;

/**
 * Finds the entries of a {@link GrantTable} that overlap: that of a range, and those of
 * its entities that have records of their own. Both exist only while a cluster converts
 * between the two, as it does in a rolling upgrade.
 */
final class GrantOverlaps {

    private final Map<ChildKey, GrantEntry> entries;

    private final Map<ChildKey, Set<ChildKey>> entitiesByRange = new HashMap<>();

    GrantOverlaps(Map<ChildKey, GrantEntry> entries) {
        this.entries = entries;
    }

    static boolean mayOverlap(ChildKey key) {
        return EntityRanges.isRange(key) || EntityKeys.isEntity(key);
    }

    void added(ChildKey key) {
        if (EntityKeys.isEntity(key)) {
            this.entitiesByRange.computeIfAbsent(EntityRanges.of(key), (_) -> new LinkedHashSet<>()).add(key);
        }
    }

    /** Drop the entities that the table no longer has. */
    void purge() {
        this.entitiesByRange.values().forEach((entities) -> entities.retainAll(this.entries.keySet()));
        this.entitiesByRange.values().removeIf(Set::isEmpty);
    }

    /**
     * Return the range of an entity, or the entities of a range. Not all of them have an
     * entry.
     */
    Collection<ChildKey> of(ChildKey key) {
        return EntityKeys.isEntity(key) ? List.of(EntityRanges.of(key))
                : this.entitiesByRange.getOrDefault(key, Set.of());
    }

    /**
     * Return the highest epoch that may have been used under an overlapping grant, or 0
     * if there is none.
     * @param ignored a member whose grants do not count
     */
    long highestEpoch(ChildKey key, @Nullable MemberId ignored) {
        long highest = EntityRanges.isRange(key) ? highestOf(key, ignored) : 0;
        for (ChildKey other : of(key)) {
            highest = Math.max(highest, highestOf(other, ignored));
        }
        return highest;
    }

    private long highestOf(ChildKey key, @Nullable MemberId ignored) {
        GrantEntry entry = this.entries.get(key);
        while (entry != null && entry.holder.equals(ignored)) {
            entry = entry.before;
        }
        return (entry == null) ? 0 : ChildTraits.lastEpoch(key, entry.epoch);
    }

}
