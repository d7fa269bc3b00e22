package io.processhub.support;

import java.util.concurrent.CompletionStage;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.internal.storage.store.StateQueries;
import io.processhub.internal.storage.store.StateStore;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/** An empty store that rejects all writes. A test overrides the queries that it needs. */
public class ReadOnlyStateStore implements StateStore, StateQueries {

    @Override
    public @Nullable StoredState peek(ChildKey key) {
        return null;
    }

    @Override
    public CompletionStage<StateCopy> open(StateClaim claim) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Stamp> save(StateClaim claim, long version, byte[] bytes) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<?> delete(ChildKey key, long epoch) {
        throw new UnsupportedOperationException();
    }

}
