package io.processhub.internal.storage.jdbc;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.storage.store.WriteMonitor;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.NotStoredException;
import io.processhub.runtime.RegistryStore;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the stores that an application supplies. Their exceptions are replaced with ones
 * that the hub expects and that Hazelcast can send to other members.
 */
public final class CustomStores {

    private CustomStores() {
    }

    /**
     * Adapt a registry store.
     * @param configured the children whose tombstones are retained, because they would
     * otherwise be started again
     * @param monitor receives the writes, except those that have nothing left to write
     */
    public static RegistryStore adapt(RegistryStore store, Set<ChildKey> configured, WriteMonitor monitor) {
        return new RegistryAdapter(store, configured, monitor);
    }

    /**
     * Adapt a state store.
     * @param monitor receives the writes
     */
    public static DurableStates adapt(DurableStates states, WriteMonitor monitor) {
        return new MonitoredStates(new StatesAdapter(states), monitor);
    }

    private static <T extends @Nullable Object> T read(Supplier<T> read) {
        try {
            return read.get();
        }
        catch (NotStoredException ex) {
            throw ex;
        }
        catch (RuntimeException ex) {
            throw new NotStoredException("Failed to read from the custom durable store: " + FailureText.withRoot(ex));
        }
    }

    private static void write(Runnable write) {
        try {
            write.run();
        }
        catch (NotStoredException ex) {
            throw ex;
        }
        catch (RuntimeException ex) {
            throw new IllegalStateException(
                    "The outcome of a write to the custom durable store is unknown: " + FailureText.withRoot(ex));
        }
    }

    private static final class RegistryAdapter implements RegistryStore {

        private final RegistryStore store;

        private final Set<ChildKey> configured;

        private final WriteMonitor monitor;

        RegistryAdapter(RegistryStore store, Set<ChildKey> configured, WriteMonitor monitor) {
            this.store = store;
            this.configured = configured;
            this.monitor = monitor;
        }

        @Override
        public List<ChildRecord> load(int bucket) {
            return read(() -> this.store.load(bucket));
        }

        @Override
        public void save(int bucket, List<ChildRecord> written, List<ChildRecord> forgotten) {
            List<ChildRecord> deleted = forgotten.stream()
                .filter((row) -> !row.isRemoved() || !this.configured.contains(row.key()))
                .toList();
            if (!written.isEmpty() || !deleted.isEmpty()) {
                this.monitor.run(() -> write(() -> this.store.save(bucket, written, deleted)));
            }
        }

        @Override
        public Set<ChildKey> stopped(Collection<ChildKey> keys) {
            return read(() -> this.store.stopped(keys));
        }

    }

    private static final class StatesAdapter implements DurableStates {

        private final DurableStates states;

        StatesAdapter(DurableStates states) {
            this.states = states;
        }

        @Override
        public @Nullable StoredState load(ChildKey key) {
            return read(() -> this.states.load(key));
        }

        @Override
        public void save(Map<ChildKey, StoredState> written) {
            write(() -> this.states.save(written));
        }

        @Override
        public void forget(Collection<ChildKey> keys) {
            write(() -> this.states.forget(keys));
        }

    }

}
