package io.processhub;

import java.io.Serial;

import org.jspecify.annotations.Nullable;

/** Thrown when the state of a child cannot be saved, handed over or restored. */
public final class ChildStateException extends ProcessHubException {

    @Serial
    private static final long serialVersionUID = 1L;

    private final transient ChildKey key;

    /**
     * Create an exception for the state of a child.
     * @param key the ID of the child
     * @param problem a description of the problem, which is appended to the message
     * @param cause the cause, or {@code null} if there is none
     */
    public ChildStateException(ChildKey key, String problem, @Nullable Throwable cause) {
        super("state of child '" + key + "': " + problem, cause);
        this.key = key;
    }

    /**
     * Return the ID of the affected child. The ID is not retained when this exception is
     * serialized.
     * @return the child ID
     */
    public ChildKey key() {
        return this.key;
    }

}
