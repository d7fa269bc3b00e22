package io.processhub.internal.hazelcast.wire;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.hazelcast.nio.serialization.HazelcastSerializationException;
import io.processhub.ChildError;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.storage.store.StateCommand;

/**
 * Numbers the types of messages, commands and errors in the order of their names. All
 * members of a cluster have the same types. The number is the first byte of the
 * serialized value, and 0 stands for {@code null}.
 */
final class TypeNumbers {

    private static final List<Class<?>> TYPES = Stream
        .of(Message.class, ChildError.class, RegistryCommand.class, StateCommand.class)
        .flatMap(TypeNumbers::records)
        .sorted(Comparator.comparing(Class::getName))
        .toList();

    private static final Map<Class<?>, Integer> NUMBERS = TYPES.stream()
        .collect(Collectors.toMap((type) -> type, (type) -> TYPES.indexOf(type) + 1));

    private TypeNumbers() {
    }

    private static Stream<Class<?>> records(Class<?> type) {
        return type.isSealed() ? Stream.of(type.getPermittedSubclasses()).flatMap(TypeNumbers::records)
                : Stream.of(type);
    }

    /**
     * Return the format for a sealed interface: the type number, followed by the record.
     */
    static ValueFormat<Object> of(Class<?> family) {
        return new ValueFormat<>((out, value) -> {
            Class<?> type = value.getClass();
            out.octet(Objects.requireNonNull(NUMBERS.get(type), type::getName));
            RecordFormat.of(type).write(out, value);
        }, (in) -> {
            int number = in.octet();
            if (number == 0) {
                return null;
            }
            Class<?> type = (number <= TYPES.size()) ? TYPES.get(number - 1) : null;
            if (type == null || !family.isAssignableFrom(type)) {
                throw new HazelcastSerializationException(
                        "ProcessHub: the data is corrupt: " + family.getSimpleName() + " has no type " + number);
            }
            return RecordFormat.of(type).read(in);
        });
    }

}
