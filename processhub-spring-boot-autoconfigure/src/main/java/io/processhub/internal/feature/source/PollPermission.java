package io.processhub.internal.feature.source;

import io.processhub.ChildRecord;

/** Defines whether this member polls a source and which changes it may apply. */
interface PollPermission {

    /** Return whether this member is the one that polls the source. */
    boolean isHeld();

    /**
     * Return whether to start the returned children that do not exist, and to assign
     * existing ones that belong to no source to this source.
     */
    default boolean starts() {
        return true;
    }

    /** Return whether to stop children that the source no longer returns. */
    default boolean stops() {
        return true;
    }

    /** Return whether the child may be updated on the members that currently run it. */
    default boolean mayChange(ChildRecord row) {
        return true;
    }

}
