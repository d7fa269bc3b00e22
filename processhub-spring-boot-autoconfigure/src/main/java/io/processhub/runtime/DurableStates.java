package io.processhub.runtime;

import java.util.Collection;
import java.util.Map;

import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;

/**
 * Storage that preserves the states of children when all members are down. All members
 * share it, and an older state must never replace a newer one. All methods block the
 * calling thread. {@code io.processhub.test.DurableStatesContract} tests an
 * implementation.
 */
public interface DurableStates {

    /**
     * Load the state of a child.
     * @param key the key of the child
     * @return the state, or {@code null} if none is stored
     * @throws NotStoredException if the state cannot be read
     */
    @Nullable StoredState load(ChildKey key);

    /**
     * Save states, skipping each one for which a newer state is stored (see
     * {@link StoredState#over}). When this method returns, they must survive a crash.
     * @param states the states to save, each with non-null bytes
     * @throws RuntimeException if the write fails, in which case some states may have
     * been saved
     */
    void save(Map<ChildKey, StoredState> states);

    /**
     * Delete the states of children.
     * @param keys the keys of the children
     * @throws RuntimeException if the deletion fails
     */
    void forget(Collection<ChildKey> keys);

}
