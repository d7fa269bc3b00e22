package io.processhub.internal.hazelcast.wire;

import io.processhub.ChildKey;
import io.processhub.internal.runtime.StateClaim;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * One step on the state of one child. Taking it twice does the same as taking it once.
 */
public sealed interface StateCommand {

    ChildKey key();

    /**
     * The state after the step; the same instance if nothing changes; null if there is
     * none.
     * @param current null if nothing is kept
     */
    @Nullable StoredState apply(@Nullable StoredState current);

    /** What whoever sent it wants to know of the state after the step. */
    default StoredState answer(StoredState after) {
        return after;
    }

    /** Roughly how much there is to send. */
    default int size() {
        return 64;
    }

    /** Opens the state for a claim, and answers it. */
    record Open(StateClaim claim) implements StateCommand {

        @Override
        public ChildKey key() {
            return this.claim.key();
        }

        @Override
        public StoredState apply(@Nullable StoredState current) {
            return StoredState.opened(current, this.claim.startId(), this.claim.epoch());
        }

    }

    /**
     * Writes a state, unless what is there is as new; answers how new it then is.
     */
    record Save(ChildKey key, StoredState state) implements StateCommand {

        @Override
        public StoredState apply(@Nullable StoredState current) {
            return this.state.over(current);
        }

        @Override
        public StoredState answer(StoredState after) {
            return new StoredState(after.startId(), after.epoch(), after.version(), null);
        }

        @Override
        public int size() {
            byte[] bytes = this.state.bytes();
            return (bytes == null) ? 64 : 64 + bytes.length;
        }

    }

    /** Takes the state away, unless a later epoch has opened it. */
    record Forget(ChildKey key, long epoch) implements StateCommand {

        @Override
        public @Nullable StoredState apply(@Nullable StoredState current) {
            return (current == null || current.epoch() > this.epoch) ? current : null;
        }

    }

}
