package io.processhub.internal.quorum;

import io.processhub.ChildKey;

/** Gives {@link Grants} access to the children of this member. */
public interface GrantConsumer {

    /**
     * Return whether a child needs its grant, because it is on this member under that
     * grant or is about to be.
     */
    boolean needs(ChildKey key);

    /** Record that the voters may reserve a child for another member from now on. */
    void offered(ChildKey key);

}
