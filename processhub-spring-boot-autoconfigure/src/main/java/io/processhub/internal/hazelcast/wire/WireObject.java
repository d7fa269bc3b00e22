package io.processhub.internal.hazelcast.wire;

import java.io.IOException;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;

/**
 * An object whose data is one immutable value, which is also its serialized form.
 *
 * @param <C> the type of that value
 */
public abstract class WireObject<C> implements WireSerializable {

    private final WireType type;

    private C content;

    /** Create an object. Deserialization replaces the content. */
    protected WireObject(WireType type, C content) {
        this.type = type;
        this.content = content;
    }

    protected final C content() {
        return this.content;
    }

    @Override
    public final int getClassId() {
        return this.type.id();
    }

    @Override
    public final void writeData(ObjectDataOutput out) throws IOException {
        Wire.write(out, this.content);
    }

    @Override
    @SuppressWarnings("unchecked")
    public final void readData(ObjectDataInput in) throws IOException {
        this.content = (C) Wire.read(in, this.content.getClass());
    }

}
