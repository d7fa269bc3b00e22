package io.processhub.internal.core.protocol;

/**
 * An operator's request to pause or resume the moves of running children on all members.
 *
 * @param number orders the requests, with the most recent having the greatest number; 0
 * if there has been no request
 * @param on whether moves are paused
 */
public record MovePause(long number, boolean on) {

    public static final MovePause NONE = new MovePause(0, false);

    /**
     * Return whether this request supersedes another. If both have the same number, the
     * request to pause wins.
     */
    public boolean isAfter(MovePause other) {
        return this.number > other.number || this.number == other.number && this.on && !other.on;
    }

}
