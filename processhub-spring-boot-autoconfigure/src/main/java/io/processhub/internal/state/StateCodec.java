package io.processhub.internal.state;

import java.lang.reflect.Type;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.StateSerializer;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.FailureText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Serializes and deserializes the state of children, and enforces the maximum state size.
 */
public final class StateCodec {

    private static final Logger log = EscapingLogger.of(StateCodec.class);

    private final StateSerializer serializer;

    private final int maxSize;

    private final Set<Type> prepared = ConcurrentHashMap.newKeySet();

    /** The state types that have passed a serialization round trip. */
    private final Set<Kind> verified = ConcurrentHashMap.newKeySet();

    public StateCodec(StateSerializer serializer, int maxSize) {
        this.serializer = serializer;
        this.maxSize = maxSize;
    }

    private record Kind(Type declared, Class<?> actual) {
    }

    /**
     * Warm up the serializer, which is slow for the first state of a type. Concurrent
     * callers wait, because they would otherwise repeat the same work.
     */
    public void prepare(Type type) {
        if (!isPrepared(type)) {
            prepareOnce(type);
        }
    }

    private synchronized void prepareOnce(Type type) {
        if (!isPrepared(type)) {
            try {
                this.serializer.prepare(type);
            }
            catch (Exception | LinkageError | StackOverflowError ex) {
                log.debug("Failed to warm up the serializer for state type {}.", type.getTypeName(), ex);
            }
            this.prepared.add(type);
        }
    }

    /** Return whether {@link #prepare} has been completed for the type. */
    public boolean isPrepared(Type type) {
        return this.prepared.contains(type);
    }

    /**
     * Serialize a state for storage. The first state of each type is also deserialized,
     * because an unreadable checkpoint would prevent the child from ever starting again.
     * @throws ChildStateException if the state is {@code null}, cannot be serialized or
     * deserialized, or is too large
     */
    public byte[] write(ChildKey key, @Nullable Object state, Type type) {
        if (state == null) {
            throw new ChildStateException(key, "the state is null and cannot be saved", null);
        }
        byte[] bytes = writeUnverified(key, state, type);
        Kind kind = new Kind(type, state.getClass());
        if (!this.verified.contains(kind)) {
            verifyRoundTrip(key, state, bytes, type);
            this.verified.add(kind);
        }
        return bytes;
    }

    /**
     * Serialize a state without checking that it can be deserialized. This lets a test
     * supply a state as another version of the child would have written it.
     * @throws ChildStateException if the state cannot be serialized or is too large
     */
    public byte[] writeUnverified(ChildKey key, Object state, Type type) {
        byte[] bytes = serialize(key, state, type);
        if (bytes.length > this.maxSize) {
            throw new ChildStateException(key, "the serialized state is too large: " + bytes.length
                    + " bytes (expected: at most " + this.maxSize + ", which is processhub.max-state-size)", null);
        }
        return bytes;
    }

    private void verifyRoundTrip(ChildKey key, Object state, byte[] bytes, Type type) {
        try {
            this.serializer.deserialize(bytes, type);
        }
        catch (Exception | LinkageError | StackOverflowError ex) {
            throw new ChildStateException(key, state.getClass().getName()
                    + " can be serialized but not deserialized, so it was not saved: " + FailureText.of(ex), ex);
        }
    }

    private byte[] serialize(ChildKey key, Object state, Type type) {
        try {
            return this.serializer.serialize(state, type);
        }
        catch (Exception | LinkageError | StackOverflowError ex) {
            throw new ChildStateException(key,
                    state.getClass().getName() + " cannot be serialized: " + FailureText.of(ex), ex);
        }
    }

    /**
     * Deserialize a state.
     * @throws ChildStateException if the bytes cannot be read as the given type
     */
    public Object read(ChildKey key, byte[] bytes, Type type) {
        try {
            return this.serializer.deserialize(bytes, type);
        }
        catch (Exception | LinkageError | StackOverflowError ex) {
            throw new ChildStateException(key,
                    bytes.length + " bytes cannot be read as " + type.getTypeName() + ": " + FailureText.of(ex), ex);
        }
    }

}
