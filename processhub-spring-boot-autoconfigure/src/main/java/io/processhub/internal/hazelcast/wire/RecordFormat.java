package io.processhub.internal.hazelcast.wire;

import java.lang.reflect.RecordComponent;
import java.util.Arrays;

import org.jspecify.annotations.Nullable;

/**
 * The binary format of a record: the total size, followed by the fields in declaration
 * order. A reader that knows fewer fields skips the rest. A reader that knows more fields
 * uses defaults for the missing ones: {@code null} if the field is nullable, otherwise 0,
 * {@code false} or empty.
 */
final class RecordFormat {

    private static final ClassValue<ValueFormat<Object>> FORMATS = new ClassValue<>() {
        @Override
        protected ValueFormat<Object> computeValue(Class<?> type) {
            RecordFormat format = new RecordFormat(type);
            return new ValueFormat<>(format::write, format::read, () -> format.read(new WireInput(new byte[] { 1 })));
        }
    };

    private final boolean[] nullable;

    private final ValueFormat<Object>[] formats;

    private final RecordAccess access;

    @SuppressWarnings("unchecked")
    private RecordFormat(Class<?> type) {
        RecordComponent[] fields = type.getRecordComponents();
        this.nullable = new boolean[fields.length];
        for (int i = 0; i < fields.length; i++) {
            this.nullable[i] = fields[i].getAnnotatedType().isAnnotationPresent(Nullable.class);
        }
        this.formats = Arrays.stream(fields)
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
        int start = out.begin();
        for (int i = 0; i < values.length; i++) {
            this.formats[i].write(out, values[i]);
        }
        out.end(start);
    }

    private @Nullable Object read(WireInput in) {
        int size = in.size();
        if (size < 0) {
            return null;
        }
        WireInput part = in.next(size);
        @Nullable Object[] values = new Object[this.formats.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = part.isAtEnd() ? missing(i) : this.formats[i].read(part);
        }
        return this.access.create(values);
    }

    private @Nullable Object missing(int field) {
        return this.nullable[field] ? null : this.formats[field].empty().get();
    }

}
