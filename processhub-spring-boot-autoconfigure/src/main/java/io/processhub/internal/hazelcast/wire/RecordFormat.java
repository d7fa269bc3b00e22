package io.processhub.internal.hazelcast.wire;

import java.util.Arrays;

import io.processhub.internal.ClassCache;
import org.jspecify.annotations.Nullable;

/**
 * The binary format of a record: a byte that distinguishes it from {@code null}, followed
 * by the fields in declaration order.
 */
final class RecordFormat {

    private static final ClassValue<ValueFormat<Object>> FORMATS = new ClassCache<>((type) -> {
        RecordFormat format = new RecordFormat(type);
        return new ValueFormat<>(format::write, format::read);
    });

    private final ValueFormat<Object>[] formats;

    private final RecordAccess access;

    @SuppressWarnings("unchecked")
    private RecordFormat(Class<?> type) {
        this.formats = Arrays.stream(type.getRecordComponents())
            .map((field) -> ValueFormats.of(field.getGenericType()))
            .toArray(ValueFormat[]::new);
        this.access = RecordAccess.of(type);
    }

    static ValueFormat<Object> of(Class<?> type) {
        return FORMATS.get(type);
    }

    private void write(WireOutput out, Object value) {
        @Nullable Object[] values = new Object[this.formats.length];
        this.access.read(value, values);
        out.octet(1);
        for (int i = 0; i < values.length; i++) {
            this.formats[i].write(out, values[i]);
        }
    }

    private @Nullable Object read(WireInput in) {
        if (in.octet() == 0) {
            return null;
        }
        @Nullable Object[] values = new Object[this.formats.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = this.formats[i].read(in);
        }
        return this.access.create(values);
    }

}
