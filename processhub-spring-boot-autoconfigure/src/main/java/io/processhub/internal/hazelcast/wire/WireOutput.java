package io.processhub.internal.hazelcast.wire;

import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A growing buffer for serialized data. Small numbers take one byte. A variable-length
 * value starts with its size plus one, because 0 represents {@code null}.
 */
final class WireOutput {

    private static final int LONGEST_COUNT = 9;

    private byte[] bytes = new byte[256];

    private int size;

    void octet(int value) {
        makeRoom(1);
        this.bytes[this.size++] = (byte) value;
    }

    /**
     * Write an unsigned varint: seven bits per byte, lowest first, and all eight bits in
     * the ninth byte.
     */
    void count(long value) {
        makeRoom(LONGEST_COUNT);
        long rest = value;
        for (int left = LONGEST_COUNT - 1; left > 0 && (rest & ~0x7FL) != 0; left--) {
            this.bytes[this.size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        this.bytes[this.size++] = (byte) rest;
    }

    /** Write a signed number in zigzag encoding. */
    void number(long value) {
        count((value << 1) ^ (value >> 63));
    }

    void real(double value) {
        long bits = Double.doubleToRawLongBits(value);
        for (int shift = 56; shift >= 0; shift -= 8) {
            octet((int) (bits >>> shift));
        }
    }

    void text(String value) {
        bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    void bytes(byte[] value) {
        count(value.length + 1L);
        raw(value);
    }

    /** Write bytes without a size prefix. */
    void raw(byte[] value) {
        makeRoom(value.length);
        System.arraycopy(value, 0, this.bytes, this.size, value.length);
        this.size += value.length;
    }

    private void makeRoom(int more) {
        if (this.bytes.length - this.size < more) {
            this.bytes = Arrays.copyOf(this.bytes, Math.max(2 * this.bytes.length, Math.addExact(this.size, more)));
        }
    }

    byte[] toBytes() {
        return Arrays.copyOf(this.bytes, this.size);
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeInt(this.size);
        out.write(this.bytes, 0, this.size);
    }

}
