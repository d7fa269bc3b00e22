package io.processhub.internal.hazelcast.wire;

import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.Json;
import io.processhub.MemberId;
import io.processhub.RestartPolicy;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.hazelcast.WireContents;
import io.processhub.internal.storage.store.StateCommand;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;

import org.springframework.util.ReflectionUtils;

/**
 * Generates sample values of all types that members exchange, from a seed and the record
 * declarations.
 */
@NullUnmarked
final class WireSamples {

    private static final List<Class<?>> FAMILIES = List.of(Message.class, RegistryCommand.class, StateCommand.class,
            ChildError.class);

    /** Records that are serialized as plain strings. */
    private static final Set<Class<?>> TEXTS = Set.of(ChildKey.class, MemberId.class, Json.class);

    private final Random random;

    WireSamples(long seed) {
        this.random = new Random(seed);
    }

    /** Return all types that are sent as top-level values. */
    static List<Class<?>> kinds() {
        return Stream
            .<Stream<Class<?>>>of(FAMILIES.stream().flatMap(WireSamples::kinds),
                    Stream.of(StoredState.class, StateCopy.class), WireContents.all())
            .<Class<?>>flatMap((some) -> some)
            .toList();
    }

    /** Serialize a value, including the number of its kind if it has one. */
    static byte[] bytes(Object value) {
        return Wire.bytes(sentAs(value.getClass()), value);
    }

    /** Deserialize the output of {@link #bytes}. */
    static Object read(Class<?> type, byte[] bytes) {
        return Wire.value(sentAs(type), bytes);
    }

    /** Return whether the bytes of a type begin with the number of its kind. */
    static boolean hasNumber(Class<?> type) {
        return !sentAs(type).equals(type);
    }

    @SuppressWarnings("unchecked")
    private static Class<Object> sentAs(Class<?> type) {
        return (Class<Object>) FAMILIES.stream()
            .filter((family) -> family.isAssignableFrom(type))
            .findFirst()
            .orElse((Class) type);
    }

    private static Stream<Class<?>> kinds(Class<?> type) {
        return type.isSealed() ? Arrays.stream(type.getPermittedSubclasses()).flatMap(WireSamples::kinds)
                : Stream.of(type);
    }

    /** Return all record types reachable from the top-level types, by name. */
    static Map<String, Class<?>> records() {
        Set<Class<?>> found = new HashSet<>();
        kinds().forEach((kind) -> addRecords(kind, found));
        Map<String, Class<?>> byName = new TreeMap<>();
        found.forEach((type) -> byName.put(name(type), type));
        return byName;
    }

    private static void addRecords(Type type, Set<Class<?>> found) {
        if (type instanceof ParameterizedType generic) {
            Arrays.stream(generic.getActualTypeArguments()).forEach((part) -> addRecords(part, found));
        }
        else if (type instanceof Class<?> family && family.isSealed()) {
            kinds(family).forEach((kind) -> addRecords(kind, found));
        }
        else if (type instanceof Class<?> known && known.isRecord() && !TEXTS.contains(known) && found.add(known)) {
            Arrays.stream(known.getRecordComponents())
                .forEach((component) -> addRecords(component.getGenericType(), found));
        }
    }

    /** Return a class name that does not depend on the package. */
    static String name(Class<?> type) {
        return type.getName().substring(type.getPackageName().length() + 1);
    }

    /** Generate a value of the given type. */
    Object of(Type type) {
        return switch (type) {
            case ParameterizedType generic ->
                collection((Class<?>) generic.getRawType(), generic.getActualTypeArguments());
            case Class<?> known when known == boolean.class -> this.random.nextBoolean();
            case Class<?> known when known == int.class -> 1 + this.random.nextInt(1000);
            case Class<?> known when known == long.class || known == Long.class ->
                this.random.nextLong() >> this.random.nextInt(64);
            case Class<?> known when known == double.class -> 0.5 + this.random.nextDouble() / 2;
            case Class<?> known when known == byte[].class -> text().getBytes(StandardCharsets.UTF_8);
            case Class<?> known when known == String.class -> text();
            case Class<?> known when known == Object.class -> new Json('"' + text() + '"');
            case Class<?> known when known == Duration.class -> Duration.ofNanos(1 + this.random.nextLong(1L << 50));
            case Class<?> known when known == RestartPolicy.Backoff.class ->
                new RestartPolicy.Backoff(Duration.ofMillis(this.random.nextInt(1000)), 1 + this.random.nextDouble(),
                        Duration.ofSeconds(1 + this.random.nextInt(1000)), this.random.nextDouble());
            case Class<?> known when known.isEnum() -> any(List.of(known.getEnumConstants()));
            case Class<?> known when known.isSealed() -> of(any(kinds(known).toList()));
            case Class<?> known -> record(known);
            default -> throw new IllegalArgumentException(type.toString());
        };
    }

    private <T> T any(List<T> some) {
        return some.get(this.random.nextInt(some.size()));
    }

    private String text() {
        return this.random.ints(1 + this.random.nextInt(20), 33, 0x2FF)
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString();
    }

    private Object collection(Class<?> type, Type[] parts) {
        List<Object> elements = IntStream.range(0, this.random.nextInt(4))
            .mapToObj((i) -> of(parts[0]))
            .distinct()
            .toList();
        if (type == List.class) {
            return elements;
        }
        if (type == Set.class) {
            return new LinkedHashSet<>(elements);
        }
        Map<Object, Object> map = new LinkedHashMap<>();
        elements.forEach((key) -> map.put(key, of(parts[1])));
        return map;
    }

    private Object record(Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        Object[] values = Arrays.stream(components).map(this::part).toArray();
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            return constructor.newInstance(values);
        }
        catch (ReflectiveOperationException ex) {
            throw new IllegalStateException(type + " of " + Arrays.toString(values), ex);
        }
    }

    private Object part(RecordComponent component) {
        boolean absent = component.getAnnotatedType().isAnnotationPresent(Nullable.class) && this.random.nextBoolean();
        return absent ? null : of(component.getGenericType());
    }

    /**
     * Convert a value to a tree of strings, lists and maps, which compares byte arrays by
     * their content.
     */
    static Object tree(Object value) {
        return switch (value) {
            case null -> "null";
            case byte[] bytes -> Base64.getEncoder().encodeToString(bytes);
            case Set<?> set -> set.stream().map(WireSamples::tree).sorted().toList();
            case Collection<?> list -> list.stream().map(WireSamples::tree).toList();
            case Map<?, ?> map -> {
                Map<String, Object> tree = new TreeMap<>();
                map.forEach((key, part) -> tree.put(key.toString(), tree(part)));
                yield tree;
            }
            case Record record when !TEXTS.contains(record.getClass()) -> {
                Map<String, Object> tree = new LinkedHashMap<>();
                tree.put("", name(record.getClass()));
                for (RecordComponent component : record.getClass().getRecordComponents()) {
                    tree.put(component.getName(), tree(part(record, component)));
                }
                yield tree;
            }
            default -> value.toString();
        };
    }

    private static Object part(Record record, RecordComponent component) {
        component.getAccessor().setAccessible(true);
        return ReflectionUtils.invokeMethod(component.getAccessor(), record);
    }

}
