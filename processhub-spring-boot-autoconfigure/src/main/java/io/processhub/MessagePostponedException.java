package io.processhub;

import java.time.Duration;
import java.util.Objects;

/**
 * Thrown by the receiver of a {@link HubMessage} to receive that message again later, for
 * example because a partner has responded with {@code Retry-After}. The method's
 * uncommitted changes are rolled back, no attempt is counted, and the next delivery runs
 * the whole method again.
 * <p>
 * In a direct call, this is an ordinary exception. See
 * {@code docs/reference/messages.md}.
 */
public class MessagePostponedException extends RuntimeException {

    private static final Duration MAX_DELAY = Duration.ofDays(365);

    private final Duration delay;

    private final Extent extent;

    /**
     * The messages that wait. If the receiver's type has no limit, {@link #GROUP} and
     * {@link #LIMIT} apply to the messages to that type.
     */
    public enum Extent {

        /** This message, and its sender's later messages to the same receiver. */
        MESSAGE,

        /**
         * The messages of the same group under the same limit. For a message without a
         * group, this is the same as {@link #MESSAGE}.
         */
        GROUP,

        /** All messages under the same limit. */
        LIMIT

    }

    /**
     * Postpone only the current message.
     * @param delay how long it waits
     */
    public MessagePostponedException(Duration delay) {
        this(delay, Extent.MESSAGE);
    }

    /**
     * Postpone the current message, and possibly others.
     * @param delay how long they wait; a negative value counts as zero, and a value above
     * 365 days as 365 days, because it often comes from another system
     * @param extent the messages that wait
     */
    public MessagePostponedException(Duration delay, Extent extent) {
        super("Postponed by the receiver for " + delay);
        this.delay = delay.isNegative() ? Duration.ZERO : (delay.compareTo(MAX_DELAY) > 0) ? MAX_DELAY : delay;
        this.extent = Objects.requireNonNull(extent, "extent");
    }

    /**
     * Return how long the messages wait.
     * @return the delay
     */
    public Duration delay() {
        return this.delay;
    }

    /**
     * Return which messages wait.
     * @return the extent
     */
    public Extent extent() {
        return this.extent;
    }

}
