package io.processhub.internal.storage.store;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.runtime.EntityStore;
import org.jspecify.annotations.Nullable;

/** An {@link EntityStore} that can read without locking and write without reading. */
public interface ConditionalEntityStore extends EntityStore {

    /** Return the entries that exist. Neither takes locks nor waits for them. */
    Map<ChildKey, Entry> read(Collection<ChildKey> keys);

    /** Return the entries that exist, without their content. */
    Map<ChildKey, Entry> readVersions(Collection<ChildKey> keys);

    /**
     * Return the keys that follow another, in the store's order, with the epoch of each
     * empty entry and 0 for any other.
     */
    List<Map.Entry<ChildKey, Long>> scanEmpty(String after, int limit);

    /**
     * Apply each write whose condition holds, at most one per entity.
     * @return the keys of the writes that are known to be applied; others may have been
     * applied too
     */
    Set<ChildKey> write(List<Write> writes);

    /**
     * Give entries a greater epoch and a version, creating those that are missing, if the
     * database can do that without reading them first.
     * @return the changed entries; the others are left to {@link #read} and
     * {@link #write}
     */
    Map<ChildKey, Entry> raiseEpochs(Map<ChildKey, Long> epochs, long version);

    /**
     * Return one page of due alarms, oldest first.
     * @param after the last alarm of the previous page, or {@code null} for the first
     * page
     */
    List<DueAlarm> findOldestDue(Instant now, @Nullable DueAlarm after, int limit);

    /** The condition that an entry has an epoch, and a version in an inclusive range. */
    record Expected(long epoch, long minVersion, long maxVersion) {
    }

    /** A conditional change of one entry. */
    sealed interface Write {

        ChildKey key();

        /**
         * Return the write that changes an entry unless it has changed since it was read.
         */
        static Write between(ChildKey key, @Nullable Entry before, @Nullable Entry after) {
            if (before == null) {
                return new Insert(key, Objects.requireNonNull(after));
            }
            Expected expected = new Expected(before.epoch(), before.version(), before.version());
            return (after != null) ? new Replace(key, expected, after) : new Delete(key, expected);
        }

    }

    /** Creates an entry unless it exists. */
    record Insert(ChildKey key, Entry entry) implements Write {
    }

    /**
     * Replaces an entry.
     *
     * @param writtenAt the time of a change to the content, or 0 to leave the stored time
     * unchanged
     */
    record Replace(ChildKey key, Expected expected, Entry entry, long writtenAt) implements Write {

        public Replace(ChildKey key, Expected expected, Entry entry) {
            this(key, expected, entry, 0);
        }

    }

    record Delete(ChildKey key, Expected expected) implements Write {
    }

}
