package io.processhub;

import java.io.Serial;

/**
 * Thrown when a move was rejected, or was not confirmed. Only in the latter case
 * {@linkplain #mayStillMove() may the child still move}.
 *
 * @see ProcessHubOperations#move
 */
public final class ChildMoveException extends ProcessHubException {

    @Serial
    private static final long serialVersionUID = 1L;

    private final boolean mayStillMove;

    /**
     * Create an exception for a rejected move.
     * @param key the ID of the child
     * @param reason the reason, as a clause that is appended to the message
     */
    public ChildMoveException(ChildKey key, String reason) {
        this(key, reason, false);
    }

    /**
     * Create an exception for a move that was rejected or not confirmed.
     * @param key the ID of the child
     * @param reason the reason, as a clause that is appended to the message
     * @param mayStillMove whether the move may still take effect
     */
    public ChildMoveException(ChildKey key, String reason, boolean mayStillMove) {
        super((mayStillMove ? "the move of child '" + key + "' was not confirmed, and may still take effect: "
                : "child '" + key + "' was not moved: ") + reason);
        this.mayStillMove = mayStillMove;
    }

    /**
     * Return whether the move may still take effect, as it does if the child's member was
     * paused and resumes.
     * @return {@code false} if the child was certainly not moved
     */
    public boolean mayStillMove() {
        return this.mayStillMove;
    }

}
