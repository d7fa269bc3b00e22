package io.processhub.internal.storage.state;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.Lineage;

/** Sends the state of a duplicate instance to the surviving one. */
@FunctionalInterface
public interface StateOffers {

    /**
     * Send a state without blocking. The origin and the cluster are those of its
     * {@link Lineage}.
     */
    void offer(ChildKey key, byte[] state, long origin, int cluster);

}
