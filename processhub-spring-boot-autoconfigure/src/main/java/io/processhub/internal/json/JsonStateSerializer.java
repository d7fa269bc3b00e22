package io.processhub.internal.json;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

import io.processhub.StateSerializer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * Serializes state as JSON. Supports records, {@code java.time} and all other types that
 * Jackson supports. Unknown properties are ignored, because the state may come from
 * another version of the application.
 */
public final class JsonStateSerializer implements StateSerializer {

    private static final int MAX_PATH_LENGTH = 20;

    /** How often a difference must be seen, because another thread may undo a change. */
    private static final int COMPARISONS = 5;

    private final ValueJson json;

    /** Create a serializer without any of the application's Jackson modules. */
    public JsonStateSerializer() {
        this(ValueJson.PLAIN);
    }

    public JsonStateSerializer(ValueJson json) {
        this.json = json;
    }

    /**
     * Introspect the type in advance, which takes Jackson a few tenths of a second on
     * first use.
     */
    @Override
    public void prepare(Type type) {
        this.json.prepare(type);
    }

    @Override
    public byte[] serialize(Object state) {
        return serialize(state, Object.class);
    }

    @Override
    public byte[] serialize(Object state, Type type) {
        return StateVersions.of(type).stamp(this.json.bytes(state, type));
    }

    @Override
    public Object deserialize(byte[] bytes, Type type) throws IOException {
        return required(this.json.read(StateVersions.of(type).migrate(bytes, this.json), type), type);
    }

    /** Deserialize a state, and report the stored fields that its classes do not have. */
    public Object deserialize(byte[] bytes, Type type, boolean exact, BiConsumer<Class<?>, String> unknown)
            throws IOException {
        return required(this.json.read(StateVersions.of(type).migrate(bytes, this.json), type, exact, unknown), type);
    }

    /**
     * Describe the first field of a state that its bytes do not preserve, or return
     * {@code
     * null} if there is none. A state that another thread is modifying cannot be
     * compared, so it only has to be readable.
     */
    public @Nullable String findLoss(Object state, byte[] bytes, Type type) throws IOException {
        Object copy = deserialize(bytes, type);
        try {
            for (int attempt = 1;; attempt++) {
                ValueComparison.Difference difference = this.json.compare(state, copy);
                if (difference == null || hasChanged(state, bytes, copy, type)) {
                    return null;
                }
                if (attempt == COMPARISONS) {
                    return "state" + difference.path() + " " + difference.problem();
                }
                // Call the copy's getters too, because they may fill caches.
                serializeQuietly(copy, type);
            }
        }
        catch (ConcurrentModificationException ex) {
            return null;
        }
    }

    private boolean hasChanged(Object state, byte[] bytes, Object copy, Type type) throws IOException {
        byte[] current = serializeQuietly(state, type);
        // Different bytes are not sufficient: a computed property may depend on the time.
        return current == null
                || (!Arrays.equals(bytes, current) && this.json.compare(copy, deserialize(current, type)) != null);
    }

    private byte @Nullable [] serializeQuietly(Object state, Type type) {
        try {
            return serialize(state, type);
        }
        catch (JacksonException ex) {
            return null;
        }
    }

    /**
     * Return the field at which Jackson failed as a prefix for a message, if it is known.
     */
    public static String location(Throwable failure) {
        if (!(failure instanceof JacksonException jackson) || jackson.getPath().isEmpty()) {
            return "";
        }
        return jackson.getPath()
            .stream()
            .limit(MAX_PATH_LENGTH)
            .map((step) -> (step.getPropertyName() != null) ? "." + step.getPropertyName()
                    : "[" + step.getIndex() + "]")
            .collect(Collectors.joining("", "state", ": "));
    }

    private static Object required(@Nullable Object state, Type type) throws IOException {
        if (state == null) {
            throw new IOException("The stored JSON is null instead of an instance of " + type.getTypeName());
        }
        return state;
    }

}
