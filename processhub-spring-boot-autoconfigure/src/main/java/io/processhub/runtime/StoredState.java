package io.processhub.runtime;

import org.jspecify.annotations.Nullable;

/**
 * The stored form of a child's state. Instances are immutable, and callers must not
 * modify the bytes.
 *
 * @param startId the ID of the request that started the child
 * @param epoch the highest epoch that has opened or written the state; access with a
 * lower epoch is rejected
 * @param version the write counter, which increases within each epoch
 * @param bytes the serialized state, or {@code null} if none has been written yet
 */
public record StoredState(long startId, long epoch, long version, byte @Nullable [] bytes) {

    /**
     * Return the stored state after a claim has opened it. The bytes of a child that was
     * started by a different request are discarded.
     * @param current the stored state, or {@code null} if there is none
     * @param startId the ID of the request that started the child
     * @param epoch the epoch of the claim
     * @return the state with the claim's epoch, or {@code current} itself if it already
     * has the same or a higher epoch
     */
    public static StoredState opened(@Nullable StoredState current, long startId, long epoch) {
        if (current == null) {
            return new StoredState(startId, epoch, 0, null);
        }
        if (current.epoch >= epoch) {
            return current;
        }
        return (current.startId == startId) ? new StoredState(startId, epoch, current.version, current.bytes)
                : new StoredState(startId, epoch, 0, null);
    }

    /**
     * Return the stored state after an attempt to write this one.
     * @param current the stored state, or {@code null} if there is none
     * @return this state if the write is accepted, otherwise {@code current}
     */
    public StoredState over(@Nullable StoredState current) {
        return (current == null || isNewerThan(current)) ? this : current;
    }

    /**
     * Return whether this state supersedes another one.
     * @param other the state to compare with
     * @return {@code true} if this state has a higher epoch, or the same epoch and start
     * ID and a higher version
     */
    public boolean isNewerThan(StoredState other) {
        return (this.epoch != other.epoch) ? this.epoch > other.epoch
                : this.startId == other.startId && this.version > other.version;
    }

}
