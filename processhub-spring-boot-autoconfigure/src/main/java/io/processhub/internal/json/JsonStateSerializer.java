package io.processhub.internal.json;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

import io.processhub.StateSerializer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

import org.springframework.util.function.ThrowingFunction;

/**
 * Serializes state as JSON. Supports records, {@code java.time} and all other types that
 * Jackson supports. Unknown properties are ignored, because the state may come from
 * another version of the application.
 */
public final class JsonStateSerializer implements StateSerializer {

    private static final int MAX_PATH_LENGTH = 20;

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
     * Describe the first field of a state that its bytes do not preserve, if there is
     * one.
     * @param copy what the bytes were deserialized to
     */
    public @Nullable String findLoss(Object state, byte[] bytes, Object copy, Type type) {
        ValueComparison.Difference loss = this.json.check()
            .findLoss(state, bytes, (value) -> serialize(value, type),
                    ThrowingFunction.of((written) -> (written == bytes) ? copy : deserialize(written, type)), null);
        return (loss != null) ? "state" + loss.path() + " " + loss.problem() : null;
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
