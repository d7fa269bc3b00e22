package io.processhub.internal.json;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Compares forms of one state that releases with different fields have written. */
final class JsonTrees {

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
            return one.size() == other.size() && counterparts(one, other).stream().noneMatch(JsonNode::isMissingNode);
        }
        return one.equals(other);
    }

    /** Return the agreeing element of another array, or a missing node, for each one. */
    static List<JsonNode> counterparts(JsonNode array, JsonNode other) {
        // The index avoids a search if a set has been reordered.
        JsonNode shared = sharedFields(List.of(array, other));
        Map<Long, List<JsonNode>> index = other.valueStream()
            .collect(Collectors.groupingBy((one) -> hashOf(one, shared), Collectors.toCollection(LinkedList::new)));
        return array.valueStream()
            .map((one) -> removeAgreeing(index.getOrDefault(hashOf(one, shared), List.of()), one))
            .toList();
    }

    /** Return a tree of the fields that all objects at their place in the values have. */
    private static JsonNode sharedFields(List<JsonNode> values) {
        List<JsonNode> objects = new ArrayList<>();
        addObjects(values, objects);
        ObjectNode shared = JsonNodeFactory.instance.objectNode();
        for (String name : objects.isEmpty() ? List.<String>of() : objects.getFirst().propertyNames()) {
            if (objects.stream().allMatch((one) -> one.has(name))) {
                shared.set(name, sharedFields(objects.stream().map((one) -> one.get(name)).toList()));
            }
        }
        return shared;
    }

    /** Return a hash that is equal for values that agree. */
    private static long hashOf(JsonNode value, JsonNode shared) {
        LongStream parts = value.isArray() ? value.valueStream().mapToLong((one) -> hashOf(one, shared)).sorted()
                : value.isObject()
                        ? shared.propertyStream()
                            .mapToLong((field) -> hashOf(value.path(field.getKey()), field.getValue()))
                        : LongStream.of(value.hashCode());
        return parts.reduce(0, (hash, part) -> hash * 1_000_003 + part);
    }

    private static JsonNode removeAgreeing(List<JsonNode> candidates, JsonNode element) {
        for (Iterator<JsonNode> all = candidates.iterator(); all.hasNext();) {
            JsonNode candidate = all.next();
            if (agree(element, candidate)) {
                all.remove();
                return candidate;
            }
        }
        return MissingNode.getInstance();
    }

    /** Return the path of a field that a value lacks and another has, if any. */
    static @Nullable String findMissingField(JsonNode value, JsonNode other) {
        Map<String, Integer> surplus = new LinkedHashMap<>();
        countPaths(value, "state", 1, surplus);
        countPaths(other, "state", -1, surplus);
        return surplus.keySet().stream().filter((path) -> surplus.getOrDefault(path, 0) < 0).findFirst().orElse(null);
    }

    /** The elements of an array share their paths, because their order may differ. */
    private static void countPaths(JsonNode value, String path, int weight, Map<String, Integer> counts) {
        if (value.isArray()) {
            value.forEach((element) -> countPaths(element, path, weight, counts));
        }
        value.forEachEntry((name, inner) -> {
            String below = path + '.' + name;
            counts.merge(below, weight, Integer::sum);
            countPaths(inner, below, weight, counts);
        });
    }

    /** Add the outermost objects within some values. */
    static void addObjects(Iterable<JsonNode> values, Collection<JsonNode> objects) {
        for (JsonNode value : values) {
            if (value.isObject()) {
                objects.add(value);
            }
            else {
                addObjects(value, objects);
            }
        }
    }

    /** Return the fields or elements of a value by their steps in a path. */
    static Map<String, JsonNode> members(JsonNode value) {
        Map<String, JsonNode> members = new LinkedHashMap<>();
        value.forEachEntry((name, inner) -> members.put("." + name, inner));
        if (value.isArray()) {
            value.forEach((element) -> members.put("[" + members.size() + "]", element));
        }
        return members;
    }

    static @Nullable String findPath(JsonNode value, Predicate<JsonNode> wanted) {
        if (wanted.test(value)) {
            return "";
        }
        for (Map.Entry<String, JsonNode> member : members(value).entrySet()) {
            String path = findPath(member.getValue(), wanted);
            if (path != null) {
                return member.getKey() + path;
            }
        }
        return null;
    }

}
