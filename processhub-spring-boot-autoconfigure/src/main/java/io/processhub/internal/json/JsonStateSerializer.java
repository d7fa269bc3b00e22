package io.processhub.internal.json;

import java.io.IOException;
import java.lang.reflect.Type;

import io.processhub.StateSerializer;

/**
 * Serializes state as JSON. Supports records, {@code java.time} and all other types that
 * Jackson supports. Unknown properties are ignored, because the state may come from
 * another version of the application.
 */
public final class JsonStateSerializer implements StateSerializer {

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
        return this.json.bytes(state, type);
    }

    @Override
    public Object deserialize(byte[] bytes, Type type) throws IOException {
        Object state = this.json.read(bytes, type);
        if (state == null) {
            throw new IOException("The stored JSON is null instead of an instance of " + type.getTypeName());
        }
        return state;
    }

}
