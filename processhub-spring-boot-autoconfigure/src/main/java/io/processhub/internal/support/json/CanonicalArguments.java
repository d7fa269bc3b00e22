package io.processhub.internal.support.json;

import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import tools.jackson.databind.JsonNode;

import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Converts the arguments of a call to a text for comparison. It ignores what differs
 * between JVMs and application versions: the order within a map or set, the scale of a
 * number, and properties that are null.
 */
public final class CanonicalArguments {

    private static final PerTypeCache<Boolean> UNORDERED = new PerTypeCache<>(
            (type) -> mayContainSet(type, new HashSet<>()));

    private CanonicalArguments() {
    }

    /** Return the text for arguments of the given types. */
    public static String canonical(JsonNode args, Type[] types) {
        return IntStream.range(0, Math.min(types.length, args.size()))
            .mapToObj((i) -> canonical(args.get(i), ignoresOrder(args.get(i), types[i])))
            .toList()
            .toString();
    }

    static boolean ignoresOrder(JsonNode argument, Type type) {
        return argument.isContainer() && UNORDERED.get(ResolvableType.forType(type));
    }

    static String canonical(JsonNode node, boolean unordered) {
        return canonical(node, (_) -> unordered);
    }

    static String canonical(JsonNode node, Predicate<JsonNode> unordered) {
        if (node.isObject()) {
            return node.propertyStream()
                .filter((property) -> !property.getValue().isNull())
                .map((property) -> property.getKey().length() + " " + property.getKey() + "="
                        + canonical(property.getValue(), unordered))
                .sorted()
                .collect(Collectors.joining(",", "{", "}"));
        }
        if (node.isArray()) {
            Stream<String> elements = node.valueStream().map((element) -> canonical(element, unordered));
            return (unordered.test(node) ? elements.sorted() : elements).toList().toString();
        }
        return node.isNumber() ? node.decimalValue().stripTrailingZeros().toString() : node.toString();
    }

    /**
     * JSON does not show which arrays are sets, so all arrays of such an argument count
     * as unordered. {@link ListOrder} compares its lists.
     */
    private static boolean mayContainSet(ResolvableType type, Set<String> seen) {
        Class<?> raw = type.toClass();
        if (raw.isPrimitive() || raw.isEnum() || !seen.add(type.toString())) {
            return false;
        }
        boolean own = !raw.isArray() && !raw.getName().startsWith("java.");
        List<ResolvableType> parts = new ArrayList<>(
                raw.isArray() ? List.of(type.getComponentType()) : List.of(type.getGenerics()));
        if (own) {
            ReflectionUtils.doWithFields(raw, (field) -> parts.add(ResolvableType.forField(field, type)),
                    (field) -> !Modifier.isStatic(field.getModifiers()));
        }
        return Set.class.isAssignableFrom(raw) || raw.isAssignableFrom(Set.class)
                || own && Modifier.isAbstract(raw.getModifiers())
                || parts.stream().anyMatch((part) -> mayContainSet(part, seen));
    }

}
