package io.processhub;

import java.io.Serial;

/**
 * Thrown when a child could not be moved. The child stays on its current member.
 *
 * @see ProcessHubOperations#move
 */
public final class ChildMoveException extends ProcessHubException {

    @Serial
    private static final long serialVersionUID = 1L;

    /**
     * Create an exception for a failed move.
     * @param key the ID of the child
     * @param reason the reason, as a clause that is appended to the message
     */
    public ChildMoveException(ChildKey key, String reason) {
        super("child '" + key + "' was not moved: " + reason);
    }

}
