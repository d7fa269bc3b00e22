package io.processhub.internal.hazelcast.map;

import java.io.Serial;
import java.util.Arrays;
import java.util.List;

import com.hazelcast.spi.exception.SilentException;
import io.processhub.ChildKey;

/**
 * Thrown if the durable store rejects an operation. Hazelcast passes it to the caller
 * without logging an error.
 */
public final class StoreRefusal extends RuntimeException implements SilentException {

    @Serial
    private static final long serialVersionUID = 1L;

    /**
     * The IDs of the children that caused the rejection, in a type that the
     * deserialization filter admits.
     */
    private final String[] children;

    public StoreRefusal(String message) {
        this(message, List.of());
    }

    /**
     * Create an exception for a rejection that particular children have caused.
     * @param message the detail message
     * @param children the IDs of these children
     */
    public StoreRefusal(String message, List<ChildKey> children) {
        super(message);
        this.children = children.stream().map(ChildKey::value).toArray(String[]::new);
    }

    /**
     * Return whether a child is known to have caused the rejection.
     * @param key the child ID
     * @return {@code false} if the cause is another child, the store itself, or unknown
     */
    public boolean isCausedBy(ChildKey key) {
        return Arrays.asList(this.children).contains(key.value());
    }

}
