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
 *
 * @param configured the children whose tombstones are retained, because they would
 * otherwise be started again
 */
public record CustomStores(RegistryStore registry, DurableStates states, Set<ChildKey> configured,
        WriteMonitor monitor) implements RegistryStore, DurableStates {

    @Override
    public List<ChildRecord> load(int bucket) {
        return read(() -> this.registry.load(bucket));
    }

    @Override
    public @Nullable StoredState load(ChildKey key) {
        return read(() -> this.states.load(key));
    }

    @Override
    public void save(int bucket, List<ChildRecord> written, List<ChildRecord> forgotten) {
        List<ChildRecord> deleted = forgotten.stream()
            .filter((row) -> !row.isRemoved() || !this.configured.contains(row.key()))
            .toList();
        if (!written.isEmpty() || !deleted.isEmpty()) {
            this.monitor.run(() -> write(() -> this.registry.save(bucket, written, deleted)));
        }
    }

    @Override
    public void save(Map<ChildKey, StoredState> written) {
        this.monitor.run(() -> write(() -> this.states.save(written)));
    }

    @Override
    public Set<ChildKey> stopped(Collection<ChildKey> keys) {
        return read(() -> this.registry.stopped(keys));
    }

    @Override
    public void forget(Collection<ChildKey> keys) {
        this.monitor.run(() -> write(() -> this.states.forget(keys)));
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

}
