package io.processhub.internal.hazelcast.wire;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;

import com.hazelcast.nio.serialization.HazelcastSerializationException;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.MemberId;
import io.processhub.Placement;
import org.jspecify.annotations.Nullable;

/** Finds the format of a type. */
final class ValueFormats {

    private static final ValueFormat<Long> NUMBER = new ValueFormat<>(WireOutput::number, WireInput::number);

    private static final ValueFormat<Integer> INTEGER = NUMBER.as(Integer::longValue, Math::toIntExact);

    private static final ValueFormat<Boolean> FLAG = new ValueFormat<>((out, value) -> out.octet(value ? 1 : 0),
            (in) -> in.octet() != 0);

    private static final ValueFormat<Double> REAL = new ValueFormat<>(WireOutput::real, WireInput::real);

    private static final ValueFormat<String> TEXT = new ValueFormat<>(WireOutput::text, WireInput::text);

    private static final Map<Class<?>, ValueFormat<?>> KNOWN = Map.ofEntries(Map.entry(long.class, NUMBER),
            Map.entry(Long.class, NUMBER), Map.entry(int.class, INTEGER), Map.entry(boolean.class, FLAG),
            Map.entry(double.class, REAL), Map.entry(String.class, TEXT.as((text) -> text, InternedValues::text)),
            Map.entry(byte[].class, new ValueFormat<byte[]>(WireOutput::bytes, WireInput::bytes)),
            Map.entry(ChildKey.class, TEXT.as(ChildKey::value, ChildKey::new)),
            Map.entry(MemberId.class, TEXT.as(MemberId::value, InternedValues::memberId)),
            Map.entry(Json.class, TEXT.as(Json::text, Json::new)),
            Map.entry(Object.class, TEXT.<Object>as(ValueFormats::json, Json::new).withFastPath(Json.NULL)));

    private ValueFormats() {
    }

    /** The wire representation of a {@link Duration}. */
    private record Time(long seconds, int nanos) {

        static Time of(Duration duration) {
            return new Time(duration.getSeconds(), duration.getNano());
        }

        Duration toDuration() {
            return Duration.ofSeconds(this.seconds, this.nanos);
        }

    }

    /**
     * Return the JSON text of a child's arguments. The arguments can be any object within
     * a member, but must already have been converted to {@link Json} when they are sent.
     */
    private static String json(Object args) {
        if (args instanceof Json json) {
            return json.text();
        }
        throw new IllegalArgumentException("args: " + args.getClass().getName()
                + " cannot be sent to another member. Convert the arguments to JSON first.");
    }

    @SuppressWarnings("unchecked")
    static ValueFormat<Object> of(Type type) {
        return (ValueFormat<Object>) switch (type) {
            case Class<?> known when KNOWN.containsKey(known) -> KNOWN.get(known);
            case Class<?> time when time == Duration.class -> RecordFormat.of(Time.class)
                .as(Time::of, (read) -> ((Time) read).toDuration())
                .withFastPath(ChildSpec.DEFAULT_SHUTDOWN);
            case Class<?> place when place == Placement.class ->
                RecordFormat.of(place).withFastPath(Placement.ANYWHERE);
            case Class<?> kind when kind.isRecord() -> RecordFormat.of(kind);
            case Class<?> choice when choice.isEnum() -> choice(choice);
            case Class<?> family when family.isSealed() -> TypeNumbers.of(family);
            case ParameterizedType generic -> collection((Class<?>) generic.getRawType(),
                    Arrays.stream(generic.getActualTypeArguments()).map(ValueFormats::of).toList());
            default -> throw new IllegalArgumentException("The wire format does not support the type " + type);
        };
    }

    private static ValueFormat<?> choice(Class<?> type) {
        Object[] constants = type.getEnumConstants();
        return new ValueFormat<Object>((out, value) -> out.octet(((Enum<?>) value).ordinal() + 1), (in) -> {
            int number = in.octet();
            if (number > constants.length) {
                throw new HazelcastSerializationException(
                        "ProcessHub: the data is corrupt: " + type.getSimpleName() + " has no constant " + number);
            }
            return (number == 0) ? null : constants[number - 1];
        });
    }

    private static ValueFormat<?> collection(Class<?> type, List<ValueFormat<Object>> parts) {
        if (type == Map.class || type == SequencedMap.class) {
            return map(parts.getFirst(), parts.getLast());
        }
        ValueFormat<Collection<@Nullable Object>> list = list(parts.getFirst());
        return (type == Set.class) ? list.as((Set<@Nullable Object> set) -> set,
                (read) -> read.isEmpty() ? Collections.emptySet() : new LinkedHashSet<>(read)) : list;
    }

    private static ValueFormat<Collection<@Nullable Object>> list(ValueFormat<Object> element) {
        return new ValueFormat<>((out, values) -> {
            out.count(values.size() + 1L);
            if (!values.isEmpty()) {
                for (Object value : values) {
                    element.write(out, value);
                }
            }
        }, (in) -> {
            int size = in.size();
            if (size <= 0) {
                return (size < 0) ? null : Collections.emptyList();
            }
            @Nullable Object[] values = new Object[size];
            for (int i = 0; i < size; i++) {
                values[i] = element.read(in);
            }
            return Arrays.asList(values);
        });
    }

    private static ValueFormat<?> map(ValueFormat<Object> key, ValueFormat<Object> value) {
        return new ValueFormat<Map<Object, @Nullable Object>>((out, values) -> {
            out.count(values.size() + 1L);
            if (!values.isEmpty()) {
                for (Map.Entry<Object, @Nullable Object> entry : values.entrySet()) {
                    key.write(out, entry.getKey());
                    value.write(out, entry.getValue());
                }
            }
        }, (in) -> {
            int size = in.size();
            if (size < 0) {
                return null;
            }
            Map<Object, @Nullable Object> values = LinkedHashMap.newLinkedHashMap(size);
            for (int i = 0; i < size; i++) {
                values.put(Objects.requireNonNull(key.read(in)), value.read(in));
            }
            return values;
        });
    }

}
