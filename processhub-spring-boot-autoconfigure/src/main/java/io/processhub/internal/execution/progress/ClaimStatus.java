package io.processhub.internal.execution.progress;

/** Whether the instance that executes some work is still permitted to run. */
public enum ClaimStatus {

    HELD,

    /** The lease has expired, and may still be renewed. */
    UNCONFIRMED,

    /** The instance has to end, and another may already have replaced it. */
    REVOKED

}
