package io.processhub.internal.spring.test;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.internal.storage.store.StateStore;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory {@link StateStore} for a single child, for tests. This class is
 * thread-safe.
 */
public final class SingleStateStore implements StateStore {

    private @Nullable StoredState state;

    /**
     * Create a store.
     * @param state the initial state, or {@code null} if there is none
     */
    public SingleStateStore(@Nullable StoredState state) {
        this.state = state;
    }

    /** Return the latest state, or {@code null} if none was saved. */
    public synchronized byte @Nullable [] bytes() {
        return (this.state != null) ? this.state.bytes() : null;
    }

    @Override
    public synchronized CompletionStage<StateCopy> open(StateClaim claim) {
        StoredState opened = StoredState.opened(this.state, claim.startId(), claim.epoch());
        this.state = opened;
        return CompletableFuture.completedFuture(StateCopy.of(opened));
    }

    @Override
    public synchronized CompletionStage<Stamp> save(StateClaim claim, long version, byte[] bytes) {
        StoredState after = new StoredState(claim.startId(), claim.epoch(), version, bytes).over(this.state);
        this.state = after;
        return CompletableFuture.completedFuture(new Stamp(after.epoch(), after.version()));
    }

    @Override
    public CompletionStage<?> delete(ChildKey key, long epoch) {
        return CompletableFuture.completedFuture(false);
    }

}
