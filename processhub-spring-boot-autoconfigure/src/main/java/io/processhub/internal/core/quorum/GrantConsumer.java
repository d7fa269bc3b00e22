package io.processhub.internal.core.quorum;

import io.processhub.ChildKey;

/** Gives {@link Grants} access to the children of this member. */
public interface GrantConsumer {

    /**
     * Return whether a child needs its grant, because it runs on this member under that
     * grant or is about to.
     */
    boolean needs(ChildKey key);

    /**
     * Record that this member is requesting a child's grant for another member. From now
     * on, the voters may reserve the child for that member.
     */
    void offered(ChildKey key);

}
