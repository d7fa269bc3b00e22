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

/** States of children as bytes that are not too many, and back. */
public final class StateBytes {

    private static final Logger log = EscapingLogger.of(StateBytes.class);

    private final StateSerializer serializer;

    private final int maxSize;

    private final Set<Type> prepared = ConcurrentHashMap.newKeySet();

    /** Kinds of states that were written and read again. */
    private final Set<Kind> proven = ConcurrentHashMap.newKeySet();

    public StateBytes(StateSerializer serializer, int maxSize) {
        this.serializer = serializer;
        this.maxSize = maxSize;
    }

    private record Kind(Type declared, Class<?> actual) {
    }

    /**
     * Does beforehand what takes long for the first state of a type. Whoever comes
     * meanwhile waits, too: it would have to do the same.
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
                log.debug("states of type {} are not prepared for", type.getTypeName(), ex);
            }
            this.prepared.add(type);
        }
    }

    /** Whether there is nothing to do beforehand, or not any more. */
    public boolean isPrepared(Type type) {
        return this.prepared.contains(type);
    }

    /**
     * The bytes of a state that is to be kept. The first one of each kind is read again:
     * what can only be written would keep the child from ever starting again.
     * @throws ChildStateException if there is none, it cannot be written or read again,
     * or is too large
     */
    public byte[] write(ChildKey key, @Nullable Object state, Type type) {
        if (state == null) {
            throw new ChildStateException(key, "null (expected: a state)", null);
        }
        byte[] bytes = writeUnproven(key, state, type);
        Kind kind = new Kind(type, state.getClass());
        if (!this.proven.contains(kind)) {
            prove(key, state, bytes, type);
            this.proven.add(kind);
        }
        return bytes;
    }

    /**
     * The bytes of a state, which another version of the child may have kept.
     * @throws ChildStateException if it cannot be written or is too large
     */
    public byte[] writeUnproven(ChildKey key, Object state, Type type) {
        byte[] bytes = serialize(key, state, type);
        if (bytes.length > this.maxSize) {
            throw new ChildStateException(key, bytes.length + " bytes (expected: at most " + this.maxSize
                    + ", which is processhub.max-state-size)", null);
        }
        return bytes;
    }

    private void prove(ChildKey key, Object state, byte[] bytes, Type type) {
        try {
            this.serializer.deserialize(bytes, type);
        }
        catch (Exception | LinkageError | StackOverflowError ex) {
            throw new ChildStateException(key, state.getClass().getName()
                    + " can be written, but not be read again, so it is not kept: " + FailureText.of(ex), ex);
        }
    }

    private byte[] serialize(ChildKey key, Object state, Type type) {
        try {
            return this.serializer.serialize(state, type);
        }
        catch (Exception | LinkageError | StackOverflowError ex) {
            throw new ChildStateException(key,
                    state.getClass().getName() + " cannot be serialised: " + FailureText.of(ex), ex);
        }
    }

    /**
     * The state of which these are the bytes.
     * @throws ChildStateException if they cannot be read as that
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
