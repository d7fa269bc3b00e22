package io.processhub.examples.stores;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.ChildKey;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/** A state store in a map. */
class MemoryStates implements DurableStates {

    private final Map<ChildKey, StoredState> states = new ConcurrentHashMap<>();

    @Override
    public @Nullable StoredState load(ChildKey key) {
        return this.states.get(key);
    }

    @Override
    public void save(Map<ChildKey, StoredState> states) {
        states.forEach((key, state) -> this.states.compute(key, (_, stored) -> state.over(stored)));
    }

    @Override
    public void forget(Collection<ChildKey> keys) {
        keys.forEach(this.states::remove);
    }

}
