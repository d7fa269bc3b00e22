package io.processhub.internal.hazelcast.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import com.hazelcast.nio.serialization.HazelcastSerializationException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the output of {@link WireOutput}. Rejects any size that exceeds the remaining
 * data.
 */
final class WireInput {

    private final byte[] bytes;

    private int position;

    WireInput(byte[] bytes) {
        this.bytes = bytes;
    }

    int octet() {
        if (this.position == this.bytes.length) {
            throw new HazelcastSerializationException(
                    "ProcessHub: unexpected end of data after " + this.bytes.length + " bytes");
        }
        return this.bytes[this.position++] & 0xFF;
    }

    long count() {
        long value = 0;
        for (int shift = 0; shift < 56; shift += 7) {
            int octet = octet();
            value |= (octet & 0x7FL) << shift;
            if ((octet & 0x80) == 0) {
                return value;
            }
        }
        return value | (long) octet() << 56;
    }

    long number() {
        long value = count();
        return (value >>> 1) ^ -(value & 1);
    }

    double real() {
        long bits = 0;
        for (int i = 0; i < Double.BYTES; i++) {
            bits = bits << 8 | octet();
        }
        return Double.longBitsToDouble(bits);
    }

    /**
     * Read the size of the next value, in bytes or in elements of at least one byte.
     * Returns -1 for {@code null}.
     */
    int size() {
        long size = count() - 1;
        if (size < -1 || size > this.bytes.length - this.position) {
            throw new HazelcastSerializationException("ProcessHub: the data is corrupt: a value declares size " + size
                    + ", but " + (this.bytes.length - this.position) + " bytes remain");
        }
        return (int) size;
    }

    /** Skip the given bytes if they come next, and return whether they did. */
    boolean skips(byte[] known) {
        int after = this.position + known.length;
        boolean follow = after <= this.bytes.length
                && Arrays.equals(this.bytes, this.position, after, known, 0, known.length);
        if (follow) {
            this.position = after;
        }
        return follow;
    }

    @Nullable String text() {
        int size = size();
        if (size < 0) {
            return null;
        }
        int start = this.position;
        this.position += size;
        return new String(this.bytes, start, size, StandardCharsets.UTF_8);
    }

    byte @Nullable [] bytes() {
        int size = size();
        if (size < 0) {
            return null;
        }
        int start = this.position;
        this.position += size;
        return Arrays.copyOfRange(this.bytes, start, this.position);
    }

}
