package io.processhub.internal.hazelcast.wire;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

import com.hazelcast.nio.serialization.HazelcastSerializationException;
import io.processhub.internal.ClassCache;
import io.processhub.internal.core.protocol.Message;

/**
 * Serializes records, and the implementations of sealed interfaces that have a number in
 * {@link TypeNumbers}.
 */
public final class Wire {

    private static final int CHUNK_SIZE = 1 << 20;

    private static final ClassValue<ValueFormat<Object>> FORMATS = new ClassCache<>(ValueFormats::of);

    private Wire() {
    }

    /** Serialize a value as the given type. */
    public static <T> byte[] bytes(Class<? super T> type, T value) {
        return written(type, value).toBytes();
    }

    private static WireOutput written(Class<?> type, Object value) {
        WireOutput out = new WireOutput();
        FORMATS.get(type).write(out, value);
        return out;
    }

    /** Deserialize the result of {@link #bytes(Class, Object)}. */
    public static <T> T value(Class<T> type, byte[] bytes) {
        Object value = FORMATS.get(type).read(new WireInput(bytes));
        if (value == null) {
            throw new HazelcastSerializationException(
                    "ProcessHub: " + type.getSimpleName() + " is missing from the serialized data");
        }
        return type.cast(value);
    }

    /** Write a record or an ID to a Hazelcast stream, after the protocol number. */
    public static void write(DataOutput out, Object value) throws IOException {
        out.writeByte(Message.PROTOCOL);
        written(value.getClass(), value).writeTo(out);
    }

    /** Read a value that {@link #write} wrote. */
    public static <T> T read(DataInput in, Class<T> type) throws IOException {
        if (in.readUnsignedByte() != Message.PROTOCOL) {
            throw new HazelcastSerializationException("Cannot read data of another ProcessHub protocol than "
                    + Message.PROTOCOL + ". Run the same version of ProcessHub on all members.");
        }
        return value(type, bytes(in, in.readInt()));
    }

    /**
     * Read {@code size} bytes. The buffer grows as data is read, so that a corrupt size
     * cannot cause an allocation much larger than the data.
     */
    private static byte[] bytes(DataInput in, int size) throws IOException {
        byte[] bytes = new byte[Math.clamp(size, 0, CHUNK_SIZE)];
        in.readFully(bytes);
        while (bytes.length < size) {
            int start = bytes.length;
            bytes = Arrays.copyOf(bytes, (int) Math.min(2L * start, size));
            in.readFully(bytes, start, bytes.length - start);
        }
        return bytes;
    }

}
