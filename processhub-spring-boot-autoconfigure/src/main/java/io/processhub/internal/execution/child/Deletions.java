package io.processhub.internal.execution.child;

import java.util.concurrent.CompletableFuture;

import io.processhub.ChildKey;
import io.processhub.internal.storage.state.ChildState;

/**
 * Keeps deleted entities from being activated again without a call. The defaults suit
 * children that the hub never activates by itself. No method may block.
 */
public interface Deletions {

    Deletions NONE = new Deletions() {
    };

    /**
     * Record a deletion, and report whether it is certain that no other member will
     * activate the entity again.
     */
    default CompletableFuture<Boolean> deleted(ChildKey entity) {
        return CompletableFuture.completedFuture(true);
    }

    /** Return whether a call has caused the current activation of a tracked entity. */
    default boolean isCalled(ChildKey entity) {
        return false;
    }

    /** Record that an instance was stopped while it had a stored state. */
    default void stoppedWithState(ChildKey entity) {
    }

    /**
     * Record that an instance has loaded its state, and return whether it only continues
     * an entity that the other side of a partition has deleted.
     */
    default boolean wasDeletedElsewhere(ChildKey entity, ChildState loaded) {
        return false;
    }

}
