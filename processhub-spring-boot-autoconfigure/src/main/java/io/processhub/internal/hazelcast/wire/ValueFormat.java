package io.processhub.internal.hazelcast.wire;

import java.util.function.BiConsumer;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

/**
 * The binary format of one type. {@code null} is a single zero byte, except for numbers
 * and booleans, which are never {@code null}.
 */
record ValueFormat<T>(BiConsumer<WireOutput, T> writer, Function<WireInput, @Nullable T> reader) {

    void write(WireOutput out, @Nullable T value) {
        if (value == null) {
            out.octet(0);
        }
        else {
            this.writer.accept(out, value);
        }
    }

    @Nullable T read(WireInput in) {
        return this.reader.apply(in);
    }

    /**
     * Return the same format with a fast path for one very common value, such as a
     * default. That value's bytes are precomputed, and reading them always returns the
     * same object.
     */
    ValueFormat<T> withFastPath(T usual) {
        WireOutput written = new WireOutput();
        write(written, usual);
        byte[] bytes = written.toBytes();
        return new ValueFormat<>((out, value) -> {
            if (value == usual) {
                out.raw(bytes);
            }
            else {
                this.writer.accept(out, value);
            }
        }, (in) -> in.skips(bytes) ? usual : this.reader.apply(in));
    }

    /**
     * Return a format for another type that converts its values to and from this type.
     */
    <V> ValueFormat<V> as(Function<V, T> there, Function<T, V> back) {
        return new ValueFormat<>((out, value) -> this.writer.accept(out, there.apply(value)), (in) -> {
            T value = this.reader.apply(in);
            return (value == null) ? null : back.apply(value);
        });
    }

}
