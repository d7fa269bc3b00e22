package io.processhub.internal.storage.store;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/** Reads the states in a store without affecting their children. Thread-safe. */
public interface StateQueries {

    /**
     * Read a state for display, without opening it for a claim. This method blocks.
     * @return the state, or {@code null} if there is none
     */
    @Nullable StoredState peek(ChildKey key);

    /** Read several states as {@link #peek} does. */
    default Map<ChildKey, StoredState> peekAll(Collection<ChildKey> keys) {
        Map<ChildKey, StoredState> found = new HashMap<>();
        keys.forEach((key) -> found.compute(key, (_, _) -> peek(key)));
        return found;
    }

    /**
     * Return the catalog of this store's entities, or {@code null} if it cannot list
     * them.
     */
    default @Nullable EntityCatalog catalog() {
        return null;
    }

    /** Create an index of the entities' alarms, which the caller must close. */
    default AlarmIndex openAlarmIndex() {
        return (_) -> Collections.emptyIterator();
    }

}
