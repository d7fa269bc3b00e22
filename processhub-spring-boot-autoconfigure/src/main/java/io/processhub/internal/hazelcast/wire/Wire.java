package io.processhub.internal.hazelcast.wire;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

import com.hazelcast.nio.serialization.HazelcastSerializationException;

/**
 * Turns values into bytes and back: records, and kinds of a sealed interface that have a
 * number in {@link Kinds}.
 */
public final class Wire {

    /**
     * Begins everything that Hazelcast carries. Raised only if members of earlier
     * versions must not read on.
     */
    private static final int FORMAT = 2;

    private static final int MOST_AT_ONCE = 1 << 20;

    private static final ClassValue<ValueFormat<Object>> FORMATS = new ClassValue<>() {

        @Override
        protected ValueFormat<Object> computeValue(Class<?> type) {
            return ValueFormats.of(type);
        }

    };

    private Wire() {
    }

    /** A value of this type as bytes. */
    public static <T> byte[] bytes(Class<? super T> type, T value) {
        return written(type, value).toBytes();
    }

    private static WireOutput written(Class<?> type, Object value) {
        WireOutput out = new WireOutput();
        FORMATS.get(type).write(out, value);
        return out;
    }

    /**
     * The value that became these bytes.
     * @throws RuntimeException if they say something that only later versions know
     */
    public static <T> T value(Class<T> type, byte[] bytes) {
        Object value = FORMATS.get(type).read(new WireInput(bytes));
        if (value == null) {
            throw new HazelcastSerializationException("ProcessHub: " + type.getSimpleName() + " is missing");
        }
        return type.cast(value);
    }

    /** Writes a record, or an id, into something that Hazelcast carries. */
    public static void write(DataOutput out, Object value) throws IOException {
        out.writeByte(FORMAT);
        written(value.getClass(), value).writeTo(out);
    }

    /** Reads what {@link #write} wrote. */
    public static <T> T read(DataInput in, Class<T> type) throws IOException {
        int format = in.readUnsignedByte();
        if (format != FORMAT) {
            throw new HazelcastSerializationException("ProcessHub wire format: " + format + " (expected: " + FORMAT
                    + "; a member runs a version of ProcessHub that does not work together with this one)");
        }
        return value(type, bytes(in, in.readInt()));
    }

    /**
     * Piece by piece, so that a wrong size asks for no more memory than there are bytes.
     */
    private static byte[] bytes(DataInput in, int size) throws IOException {
        byte[] bytes = new byte[Math.clamp(size, 0, MOST_AT_ONCE)];
        in.readFully(bytes);
        while (bytes.length < size) {
            int start = bytes.length;
            bytes = Arrays.copyOf(bytes, (int) Math.min(2L * start, size));
            in.readFully(bytes, start, bytes.length - start);
        }
        return bytes;
    }

}
