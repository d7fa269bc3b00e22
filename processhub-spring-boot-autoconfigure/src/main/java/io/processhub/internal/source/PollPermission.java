package io.processhub.internal.source;

import io.processhub.ChildRecord;

/** What this member may do for a source. */
interface PollPermission {

    /** Whether it is up to this member to ask. */
    boolean isHeld();

    /** Whether it starts what is missing, and takes in children without a source. */
    default boolean starts() {
        return true;
    }

    /** Whether it stops what is not named any more. */
    default boolean stops() {
        return true;
    }

    /** Whether a child may be changed where it runs. */
    default boolean mayChange(ChildRecord row) {
        return true;
    }

}
