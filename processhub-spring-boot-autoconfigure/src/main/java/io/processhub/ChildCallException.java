package io.processhub;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a call to a child fails. The {@link #reason()} identifies the cause. See
 * {@code docs/reference/calls.md} for the cases that each reason covers.
 */
public class ChildCallException extends ProcessHubException {

    private static final long serialVersionUID = 1L;

    private final ChildKey key;

    private final Reason reason;

    private final @Nullable String thrown;

    private final boolean notExecuted;

    private final boolean idempotent;

    /** The reason why a call failed. */
    public enum Reason {

        /**
         * The child does not exist or has ended.
         */
        UNKNOWN_CHILD,

        /**
         * The child has failed too often, and stays down until it is restarted manually
         * or moves. A quarantined or {@linkplain ChildPausedException paused} child also
         * has this reason.
         */
        PARKED,

        /**
         * The child's type does not support the call, or the idempotency key was used
         * with other arguments.
         */
        NOT_SUPPORTED,

        /**
         * An argument or the reply cannot be serialized, or is too large.
         */
        NOT_SERIALIZABLE,

        /**
         * The child threw an exception, which its member logs. See
         * {@link ChildCallException#thrown()}.
         */
        CHILD_THREW,

        /**
         * The child was stopped during the call, or its write was not confirmed. The call
         * may have been executed partially or completely.
         */
        CHILD_STOPPED,

        /**
         * The child's member has left, or the caller's hub has stopped. The call may have
         * been executed.
         */
        MEMBER_GONE,

        /**
         * The member has no quorum, so the call was not executed. See
         * {@link NoQuorumException#isCauseOf}.
         */
        NO_QUORUM,

        /**
         * No response arrived within the timeout. The call may have been executed.
         */
        TIMED_OUT,

        /**
         * The call was not executed, because a resource is exhausted or the call would
         * cause a deadlock.
         */
        OVERLOADED

    }

    /**
     * Create an exception for a failed call about which more is known than its reason
     * implies.
     * @param key the ID of the child that was called
     * @param reason the reason why the call failed
     * @param message the detail message
     * @param thrown the class name of the exception that the child threw, or {@code null}
     * @param notExecuted whether the method was certainly not executed
     * @param idempotent whether repeating the call cannot apply its changes twice
     */
    public ChildCallException(ChildKey key, Reason reason, String message, @Nullable String thrown, boolean notExecuted,
            boolean idempotent) {
        super(message);
        this.notExecuted = notExecuted;
        this.idempotent = idempotent;
        this.key = key;
        this.reason = reason;
        this.thrown = thrown;
    }

    /**
     * Return the ID of the child that was called.
     * @return the child ID
     */
    public ChildKey key() {
        return this.key;
    }

    /**
     * Return the reason why the call failed.
     * @return the reason
     */
    public Reason reason() {
        return this.reason;
    }

    /**
     * Return the class name of the exception that the child threw.
     * @return the class name, or {@code null} if the child threw no exception
     */
    public @Nullable String thrown() {
        return this.thrown;
    }

    /**
     * Return whether the child's method was certainly not executed for this call.
     * @return {@code false} if it was or may have been executed
     */
    public boolean wasNotExecuted() {
        return switch (this.reason) {
            case UNKNOWN_CHILD, PARKED, NOT_SUPPORTED, NO_QUORUM, OVERLOADED -> true;
            case NOT_SERIALIZABLE, CHILD_THREW, CHILD_STOPPED, MEMBER_GONE, TIMED_OUT -> this.notExecuted;
        };
    }

    /**
     * Return whether the same call can be repeated without applying its changes twice.
     * This does not imply that a retry succeeds.
     * @return {@code true} if the call was not executed or has an idempotency key
     */
    public boolean isRetrySafe() {
        return this.idempotent || wasNotExecuted();
    }

}
