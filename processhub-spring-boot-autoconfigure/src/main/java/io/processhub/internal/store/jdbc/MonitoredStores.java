package io.processhub.internal.store.jdbc;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.store.WriteMonitor;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.RegistryStore;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/** Reports the writes of a hub's stores to a {@link WriteMonitor}. */
public record MonitoredStores(RegistryStore registry, DurableStates states,
        WriteMonitor monitor) implements RegistryStore, DurableStates {

    @Override
    public List<ChildRecord> load(int bucket) {
        return this.registry.load(bucket);
    }

    @Override
    public @Nullable StoredState load(ChildKey key) {
        return this.states.load(key);
    }

    @Override
    public void save(int bucket, List<ChildRecord> written, List<ChildRecord> forgotten) {
        this.monitor.run(() -> this.registry.save(bucket, written, forgotten));
    }

    @Override
    public void save(Map<ChildKey, StoredState> written) {
        this.monitor.run(() -> this.states.save(written));
    }

    @Override
    public Set<ChildKey> stopped(Collection<ChildKey> keys) {
        return this.registry.stopped(keys);
    }

    @Override
    public void forget(Collection<ChildKey> keys) {
        this.monitor.run(() -> this.states.forget(keys));
    }

}
