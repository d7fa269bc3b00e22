package io.processhub.internal.storage.state;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.StateSerializer;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.JsonStateSerializer.Reading;
import io.processhub.internal.support.json.StateVersions;
import io.processhub.internal.support.json.UnknownFieldsException;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.util.Assert;

/**
 * Serializes and deserializes the state of children, and enforces the maximum state size.
 */
public final class StateCodec {

    private static final Logger log = EscapingLogger.of(StateCodec.class);

    private static final String REMEDY = "Deploy a version that has them, or convert them in a @StateVersion migration."
            + " If their values are no longer needed, discard them with ";

    private final StateSerializer serializer;

    private final int maxSize;

    private final RecentValues recent = new RecentValues();

    private final Set<Type> prepared = ConcurrentHashMap.newKeySet();

    /** The classes for which unknown stored fields have been logged. */
    private final Set<Class<?>> warned = ConcurrentHashMap.newKeySet();

    /** The unknown fields that have made a read or a write fail. */
    private final Set<String> obstacles = ConcurrentHashMap.newKeySet();

    public StateCodec(StateSerializer serializer, int maxSize) {
        this.serializer = serializer;
        this.maxSize = maxSize;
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
     * Serialize a state for storage. The result is deserialized again, because an
     * unreadable checkpoint would prevent the child from ever starting again. With the
     * built-in serializer, the copy is also compared with the state.
     * @throws ChildStateException if the state is {@code null}, is too large, or would
     * not be read back unchanged
     */
    public byte[] write(ChildKey key, @Nullable Object state, Type type) {
        if (state == null) {
            throw new ChildStateException(key, "the state is null and cannot be saved", null);
        }
        byte[] bytes = writeUnverified(key, state, type);
        verifyRoundTrip(key, state, bytes, type);
        return bytes;
    }

    /**
     * Serialize a state without checking that it can be deserialized. This lets a test
     * supply a state as another version of the child would have written it.
     * @throws ChildStateException if the state cannot be serialized or is too large
     */
    public byte[] writeUnverified(ChildKey key, Object state, Type type) {
        return requireSize(key, serialize(key, state, type));
    }

    private byte[] requireSize(ChildKey key, byte[] bytes) {
        if (bytes.length > this.maxSize) {
            throw new ChildStateException(key, "the serialized state is too large: " + bytes.length
                    + " bytes (expected: at most " + this.maxSize + ", which is processhub.max-state-size)", null);
        }
        return bytes;
    }

    private void verifyRoundTrip(ChildKey key, Object state, byte[] bytes, Type type) {
        String loss = null;
        try {
            Object copy = this.serializer.deserialize(bytes, type);
            if (this.serializer instanceof JsonStateSerializer json) {
                loss = json.findLoss(state, bytes, copy, type);
                if (loss == null) {
                    this.recent.put(key, bytes, type, copy);
                }
            }
        }
        catch (Exception | LinkageError | StackOverflowError ex) {
            throw new ChildStateException(key,
                    state.getClass().getName() + " can be serialized but not deserialized, so it was not saved: "
                            + JsonStateSerializer.location(ex) + FailureText.of(ex),
                    ex);
        }
        if (loss != null) {
            throw new ChildStateException(key, state.getClass().getName() + " was not saved, because " + loss, null);
        }
    }

    private byte[] serialize(ChildKey key, Object state, Type type) {
        if (!(this.serializer instanceof JsonStateSerializer) && StateVersions.of(type).isDeclared()) {
            throw new ChildStateException(key,
                    "@StateVersion is not supported with a custom StateSerializer. Remove the annotation from "
                            + type.getTypeName() + ", and handle versions in the serializer.",
                    null);
        }
        try {
            return this.serializer.serialize(state, type);
        }
        catch (Exception | LinkageError | StackOverflowError ex) {
            throw new ChildStateException(key, state.getClass().getName() + " cannot be serialized: "
                    + JsonStateSerializer.location(ex) + FailureText.of(ex), ex);
        }
    }

    /**
     * Deserialize a state, and ignore the stored fields that its classes lack.
     * @throws ChildStateException if the bytes cannot be read as the given type
     */
    public Object read(ChildKey key, byte[] bytes, Type type) {
        return read(key, bytes, type, false, (_, _) -> {
        });
    }

    /**
     * Deserialize a state, and reject the stored fields that its classes lack.
     * @throws ChildStateException if the bytes cannot be read as the given type
     */
    public Object readWhole(ChildKey key, byte[] bytes, Type type) {
        return read(key, bytes, type, true,
                (_, reading) -> Assert.state(reading.unknown().isEmpty(), () -> describe(reading)));
    }

    /**
     * Deserialize a state whose writes keep the stored fields that its classes lack.
     * @param onUnknown runs if there are such fields, so that writes need
     * {@link #keepUnknownFields}
     * @throws ChildStateException if the bytes cannot be read as the given type, or those
     * fields cannot be kept
     */
    public Object readKeeping(ChildKey key, byte[] bytes, Type type, Runnable onUnknown) {
        return read(key, bytes, type, true, (json, reading) -> {
            // Nulls alone are never a reason to reject a state.
            if (!reading.unknown().isEmpty()) {
                keep(json, bytes, reading, json.serialize(reading.state(), type), type);
            }
            onUnknown.run();
            reading.unknown().forEach((owner, names) -> {
                if (this.warned.add(owner)) {
                    log.info("The stored state of child {} has the fields {}, which {} does not have. They are kept"
                            + " for a release that has them. To discard them, name them in @JsonIgnoreProperties or processhub.discard-fields."
                            + " This is logged once per class.", key, names, owner.getName());
                }
            });
        });
    }

    /**
     * Return the next state with the fields of the stored one that its classes lack.
     * @throws ChildStateException if they cannot be kept, or the result is too large
     */
    public byte[] keepUnknownFields(ChildKey key, byte[] stored, byte[] next, Type type) {
        if (!(this.serializer instanceof JsonStateSerializer json)) {
            return next;
        }
        byte[] bytes;
        try {
            bytes = keep(json, stored, json.read(stored, type, true), next, type);
        }
        catch (Exception | LinkageError | StackOverflowError ex) {
            throw new ChildStateException(key, "the change was not saved: " + FailureText.of(ex), ex);
        }
        return requireSize(key, bytes);
    }

    private byte[] keep(JsonStateSerializer json, byte[] stored, Reading reading, byte[] next, Type type)
            throws IOException {
        try {
            return json.keepUnknownFields(stored, reading, next, type);
        }
        catch (UnknownFieldsException ex) {
            this.obstacles.addAll(ex.fields());
            throw new IllegalStateException(describe(reading) + ". At least one of them cannot be kept, because "
                    + ex.getMessage() + ". " + REMEDY + json.discarded().settingWith(ex.fields()));
        }
    }

    /** Describe the unknown fields that have made calls fail since the hub started. */
    public @Nullable String unknownFieldsProblem() {
        return (!this.obstacles.isEmpty() && this.serializer instanceof JsonStateSerializer json)
                ? "calls have failed because stored states have fields that this release lacks and cannot keep. "
                        + REMEDY + json.discarded().settingWith(this.obstacles)
                : null;
    }

    private static String describe(Reading reading) {
        return reading.unknown()
            .entrySet()
            .stream()
            .map((own) -> "the fields " + own.getValue() + ", which " + own.getKey().getName() + " does not have")
            .collect(Collectors.joining(", and ", "The state has ", ""));
    }

    private Object read(ChildKey key, byte[] bytes, Type type, boolean exact, UnknownFieldsHandler onUnknown) {
        Object known = this.recent.get(key, bytes, type);
        if (known != null) {
            return known;
        }
        try {
            if (!(this.serializer instanceof JsonStateSerializer json)) {
                return this.serializer.deserialize(bytes, type);
            }
            Reading reading = json.read(bytes, type, exact);
            if (!reading.isComplete()) {
                onUnknown.handle(json, reading);
            }
            return reading.state();
        }
        catch (Exception | LinkageError | StackOverflowError ex) {
            throw new ChildStateException(key,
                    bytes.length + " bytes cannot be read as " + type.getTypeName() + ": " + FailureText.of(ex), ex);
        }
    }

    @FunctionalInterface
    private interface UnknownFieldsHandler {

        void handle(JsonStateSerializer json, Reading reading) throws IOException;

    }

}
