package io.processhub.internal.storage.store;

import io.processhub.ChildKey;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/** An idempotent operation on the state of one child. */
public sealed interface StateCommand extends StateQueue.Command {

    /**
     * Return the state after this command: the same instance if nothing changes, or
     * {@code null} if no state remains.
     * @param current the stored state, or {@code null} if there is none
     */
    @Nullable StoredState apply(@Nullable StoredState current);

    /**
     * Reads the state for a claim. From then on, writes under lower epochs are rejected.
     */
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
     * Writes a state unless the stored one is at least as new. Returns the resulting
     * epoch and version.
     *
     * @param loaded see {@link StateClaim#loaded()}
     */
    record Save(ChildKey key, StoredState state, Lineage lineage, StateCopy.Write loaded) implements StateCommand {

        public Save(ChildKey key, StoredState state) {
            this(key, state, Lineage.UNKNOWN, StateCopy.Write.NONE);
        }

        public Save(StateClaim claim, long version, byte[] bytes) {
            this(claim.key(), new StoredState(claim.startId(), claim.epoch(), version, bytes), claim.lineage(),
                    claim.loaded());
        }

        @Override
        public StoredState apply(@Nullable StoredState current) {
            return this.state.over(current);
        }

        @Override
        public int size() {
            byte[] bytes = this.state.bytes();
            return (bytes == null) ? 64 : 64 + bytes.length;
        }

    }

    /**
     * Deletes the state, unless a claim with a higher epoch has opened it.
     *
     * @param deletedBefore the cluster time up to which deletions of entities may be
     * forgotten
     */
    record Forget(ChildKey key, long epoch, long deletedBefore) implements StateCommand {

        public Forget(ChildKey key, long epoch) {
            this(key, epoch, 0);
        }

        /** Return a command that only reads. */
        public static Forget check(ChildKey key) {
            return new Forget(key, -1);
        }

        boolean isCheck() {
            return this.epoch < 0;
        }

        @Override
        public @Nullable StoredState apply(@Nullable StoredState current) {
            return (current == null || current.epoch() > this.epoch) ? current : null;
        }

    }

}
