package io.processhub.internal.json;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Compares forms of one state that releases with different fields have written. */
final class JsonTrees {

    private static final Pattern ID = Pattern.compile("id|.+(Id|ID|_id)");

    private JsonTrees() {
    }

    /**
     * Return whether the fields that both values have are equal. The order of elements is
     * ignored, because they may belong to a set.
     */
    static boolean agree(JsonNode one, JsonNode other) {
        if (one.isObject() && other.isObject()) {
            return one.propertyStream()
                .allMatch((field) -> !other.has(field.getKey()) || agree(field.getValue(), other.get(field.getKey())));
        }
        if (one.isArray() && other.isArray()) {
            List<JsonNode> candidates = new LinkedList<>(other.values());
            return one.size() == other.size()
                    && one.valueStream().allMatch((element) -> removeAgreeing(candidates, element) != null);
        }
        return one.equals(other);
    }

    static @Nullable JsonNode removeAgreeing(List<JsonNode> candidates, JsonNode element) {
        for (Iterator<JsonNode> all = candidates.iterator(); all.hasNext();) {
            JsonNode candidate = all.next();
            if (agree(element, candidate)) {
                all.remove();
                return candidate;
            }
        }
        return null;
    }

    /** Return whether a value has everything that another has, except for nulls. */
    static boolean includes(JsonNode whole, JsonNode part) {
        if (part.isObject()) {
            return part.propertyStream().allMatch((field) -> includes(whole.path(field.getKey()), field.getValue()));
        }
        if (part.isArray()) {
            return IntStream.range(0, part.size()).allMatch((i) -> includes(whole.path(i), part.path(i)));
        }
        return part.isNull() || part.equals(whole);
    }

    /** Return whether a value lacks a field that another has, at any depth. */
    static boolean lacksField(JsonNode value, JsonNode other) {
        Map<String, Integer> surplus = new HashMap<>();
        countPaths(value, "", 1, surplus);
        countPaths(other, "", -1, surplus);
        return surplus.values().stream().anyMatch((count) -> count < 0);
    }

    /** The elements of an array share their paths, because their order may differ. */
    private static void countPaths(JsonNode value, String path, int weight, Map<String, Integer> counts) {
        if (value.isArray()) {
            value.forEach((element) -> countPaths(element, path, weight, counts));
        }
        value.forEachEntry((name, inner) -> {
            String below = path + '/' + name;
            counts.merge(below, weight, Integer::sum);
            countPaths(inner, below, weight, counts);
        });
    }

    /** Return the objects within a value, beginning with the value itself. */
    static List<JsonNode> objects(JsonNode value) {
        List<JsonNode> objects = new ArrayList<>();
        addObjects(value, objects);
        return objects;
    }

    private static void addObjects(JsonNode value, List<JsonNode> objects) {
        if (value.isObject()) {
            objects.add(value);
        }
        value.forEach((inner) -> addObjects(inner, objects));
    }

    /**
     * Return the nested objects by the fields that may identify them: text, and numbers
     * that are named like an ID. Other numbers are often equal by chance.
     */
    static Map<Map.Entry<String, JsonNode>, List<JsonNode>> byIdentifier(JsonNode root) {
        Map<Map.Entry<String, JsonNode>, List<JsonNode>> owners = new HashMap<>();
        objects(root).stream()
            .filter((object) -> object != root)
            .forEach((object) -> object.forEachEntry((name, value) -> {
                if (value.isString() ? !name.equals(SealedTypeIntrospector.PROPERTY)
                        : value.isNumber() && ID.matcher(name).matches()) {
                    owners.computeIfAbsent(Map.entry(name, value), (_) -> new ArrayList<>(1)).add(object);
                }
            }));
        return owners;
    }

    static boolean hasSameType(JsonNode one, JsonNode other) {
        return Objects.equals(one.get(SealedTypeIntrospector.PROPERTY), other.get(SealedTypeIntrospector.PROPERTY));
    }

    /** Return whether two objects may have one class, which can omit empty fields. */
    static boolean isAlike(JsonNode one, JsonNode other) {
        long shared = one.propertyNames().stream().filter(other::has).count();
        return hasSameType(one, other)
                && (shared == Math.min(one.size(), other.size()) || 2 * shared >= Math.max(one.size(), other.size()));
    }

    /** Return one of each group of objects that {@link #isAlike} cannot distinguish. */
    static Collection<JsonNode> onePerShape(Stream<JsonNode> objects) {
        return objects.collect(Collectors.toMap(
                (object) -> Map.entry(object.path(SealedTypeIntrospector.PROPERTY), Set.copyOf(object.propertyNames())),
                (object) -> object, (first, _) -> first))
            .values();
    }

}
