package io.processhub;

/** The role of a replica among the replicas of its child. */
public enum Role {

    /** The replica does the work. */
    ACTIVE,

    /**
     * The replica is a standby: it runs, but should not do the work until it is promoted.
     */
    PASSIVE

}
