package io.processhub.internal.quorum;

import io.processhub.ChildKey;

/** What {@link Grants} asks about the children of this member. */
public interface ChildrenHere {

    /** Whether a child needs its grant: it is here under it, or is about to be. */
    boolean needs(ChildKey key);

    /** Takes note that voters may keep a child for another member from now on. */
    void offered(ChildKey key);

}
