package io.processhub.internal.execution.type;

import java.lang.reflect.Type;

import io.processhub.Json;
import io.processhub.internal.support.json.DeclaredTypes;
import io.processhub.internal.support.json.ValueJson;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

import org.springframework.core.ResolvableType;

/**
 * Converts the arguments of children to and from JSON, with error messages that are meant
 * for the author of the arguments.
 */
public final class ArgsJson {

    private final ValueJson json;

    /**
     * Create an instance.
     * @param json the JSON codec
     */
    public ArgsJson(ValueJson json) {
        this.json = json;
    }

    public ValueJson json() {
        return this.json;
    }

    /**
     * Serialize arguments and verify that they can be read back. Unknown properties are
     * rejected if the arguments are given as JSON or as a map. They are ignored if the
     * arguments are an instance of the declared type, because they then come from getters
     * that compute their values.
     * @param args an instance of the type, JSON, or any value that binds to the type
     * @throws ChildTypes.InvalidArgsException if the arguments do not match the type or
     * are too large
     */
    public Json encode(@Nullable Object args, ResolvableType declared) {
        Type type = DeclaredTypes.of(declared);
        Class<?> raw = declared.resolve(Object.class);
        if (args == null || Json.NULL.equals(args)) {
            return encodeNothing(raw);
        }
        if (raw == Void.class) {
            throw new ChildTypes.InvalidArgsException(
                    "the child type takes no arguments, but received " + ArgsError.shortened(args));
        }
        boolean typed = raw.isInstance(args) && raw != Object.class;
        String json = (args instanceof Json text) ? text.text() : write(args, typed ? type : Object.class);
        Object bound = typed ? read(json, type) : readStrictly(json, type, !(args instanceof Json));
        return typed ? sendable(json) : (bound == null) ? Json.NULL : sendable(write(bound, type));
    }

    private Json sendable(String args) {
        try {
            return new Json(this.json.sendable(args));
        }
        catch (JacksonException ex) {
            throw new ChildTypes.InvalidArgsException(ex.getOriginalMessage());
        }
    }

    private static Json encodeNothing(Class<?> type) {
        if (type.isRecord()) {
            throw new ChildTypes.InvalidArgsException(
                    "no arguments were given (expected: " + ArgsError.expected(type) + ")");
        }
        return Json.NULL;
    }

    private String write(Object args, Type declared) {
        try {
            return this.json.write(args, declared);
        }
        catch (JacksonException ex) {
            throw new ChildTypes.InvalidArgsException(ArgsError.ofObject(args, ex));
        }
    }

    private @Nullable Object readStrictly(String json, Type type, boolean objects) {
        try {
            return this.json.readStrictly(json, type, objects);
        }
        catch (JacksonException ex) {
            throw new ChildTypes.InvalidArgsException(ArgsError.of(json, type, ex));
        }
    }

    private @Nullable Object read(String json, Type type) {
        try {
            return this.json.read(json, type);
        }
        catch (JacksonException ex) {
            throw new ChildTypes.InvalidArgsException(ArgsError.of(json, type, ex));
        }
    }

    /**
     * Deserialize arguments that {@link #encode} wrote. Unknown properties are ignored,
     * because the writer may have had a newer version of the type, unless they seem
     * renamed.
     * @throws ChildTypes.InvalidArgsException if the arguments do not match the type
     */
    public @Nullable Object decode(Json json, ResolvableType type) {
        return read(json.text(), DeclaredTypes.of(type));
    }

}
