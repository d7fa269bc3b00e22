package io.processhub.internal.hazelcast.wire;

import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * How values of one type look as bytes. Null is one byte, 0, except for numbers and
 * flags, which are never null.
 *
 * @param writer writes a value
 * @param reader reads one
 * @param empty what stands for a value that nobody wrote and that cannot be null
 */
record ValueFormat<T>(BiConsumer<WireOutput, T> writer, Function<WireInput, @Nullable T> reader, Supplier<T> empty) {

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
     * The same bytes, but a value that nearly all rows have is not taken apart and put
     * together each time, and all share one instance of it.
     */
    ValueFormat<T> mostly(T usual) {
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
        }, (in) -> in.skips(bytes) ? usual : this.reader.apply(in), this.empty);
    }

    /** Format of another type, whose values are written as those of this one. */
    <V> ValueFormat<V> as(Function<V, T> there, Function<T, V> back) {
        return new ValueFormat<>((out, value) -> this.writer.accept(out, there.apply(value)), (in) -> {
            T value = this.reader.apply(in);
            return (value == null) ? null : back.apply(value);
        }, () -> back.apply(this.empty.get()));
    }

}
