package io.processhub.internal.protocol;

/**
 * Whether children that run stay where they are, on all members, because somebody wants
 * it.
 *
 * @param number greater for a later wish; 0 if there was none
 * @param on whether they stay
 */
public record MovePause(long number, boolean on) {

    static final MovePause NONE = new MovePause(0, false);

    /** Of two wishes of the same moment the one for a pause holds. */
    boolean isAfter(MovePause other) {
        return this.number > other.number || this.number == other.number && this.on && !other.on;
    }

}
