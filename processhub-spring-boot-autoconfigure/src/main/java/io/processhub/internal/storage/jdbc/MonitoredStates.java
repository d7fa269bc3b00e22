package io.processhub.internal.storage.jdbc;

import java.util.Collection;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.WriteMonitor;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/** Reports the writes of a state store to a {@link WriteMonitor}. */
public final class MonitoredStates implements DurableStates {

    private final DurableStates states;

    private final WriteMonitor monitor;

    public MonitoredStates(DurableStates states, WriteMonitor monitor) {
        this.states = states;
        this.monitor = monitor;
    }

    @Override
    public @Nullable StoredState load(ChildKey key) {
        return this.states.load(key);
    }

    @Override
    public void save(Map<ChildKey, StoredState> written) {
        this.monitor.run(() -> this.states.save(written));
    }

    @Override
    public void forget(Collection<ChildKey> keys) {
        this.monitor.run(() -> this.states.forget(keys));
    }

}
