package io.processhub.internal.json;

import java.io.IOException;
import java.lang.reflect.Type;

import io.processhub.StateSerializer;

/**
 * States as JSON: records, {@code java.time}, and whatever else Jackson knows. Ignores
 * what a state of another version of the application has in addition.
 */
public final class JsonStateSerializer implements StateSerializer {

    private final ValueJson json;

    /** Serializer that knows no modules of an application. */
    public JsonStateSerializer() {
        this(ValueJson.PLAIN);
    }

    public JsonStateSerializer(ValueJson json) {
        this.json = json;
    }

    /** Jackson looks at a type when it is used first, for some tenths of a second. */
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
            throw new IOException("null (expected: " + type.getTypeName() + ")");
        }
        return state;
    }

}
