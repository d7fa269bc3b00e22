package io.processhub.internal.support.json;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
            for (Map.Entry<String, JsonNode> field : one.properties()) {
                JsonNode counterpart = other.get(field.getKey());
                if (counterpart != null && !agree(field.getValue(), counterpart)) {
                    return false;
                }
            }
            return true;
        }
        if (one.isArray() && other.isArray()) {
            return one.size() == other.size() && counterparts(one, other).stream().noneMatch(JsonNode::isMissingNode);
        }
        return one.equals(other);
    }

    /** Return the agreeing element of another array, or a missing node, for each one. */
    static List<JsonNode> counterparts(JsonNode array, JsonNode other) {
        List<JsonNode> found = new ArrayList<>(array.size());
        int common = Math.min(array.size(), other.size());
        while (found.size() < common && agree(array.get(found.size()), other.get(found.size()))) {
            found.add(other.get(found.size()));
        }
        if (found.size() < array.size()) {
            found.addAll(search(rest(array, found.size()), rest(other, found.size())));
        }
        return found;
    }

    private static List<JsonNode> rest(JsonNode array, int first) {
        return array.valueStream().skip(first).toList();
    }

    private static List<JsonNode> search(List<JsonNode> elements, List<JsonNode> candidates) {
        // The index avoids a search if a set has been reordered.
        JsonNode shared = sharedFields(Stream.concat(elements.stream(), candidates.stream()).toList());
        Map<Long, List<JsonNode>> index = candidates.stream()
            .collect(Collectors.groupingBy((one) -> hashOf(one, shared), Collectors.toCollection(LinkedList::new)));
        return elements.stream()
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
        if (value.isArray()) {
            return value.valueStream().mapToLong((one) -> hashOf(one, shared)).sorted().reduce(0, JsonTrees::combine);
        }
        if (!value.isObject()) {
            return value.hashCode();
        }
        long hash = 0;
        for (Map.Entry<String, JsonNode> field : shared.properties()) {
            hash = combine(hash, hashOf(value.path(field.getKey()), field.getValue()));
        }
        return hash;
    }

    private static long combine(long hash, long part) {
        return hash * 1_000_003 + part;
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
        PathCounts surplus = new PathCounts();
        surplus.add(value, 1);
        surplus.add(other, -1);
        String path = surplus.findNegative();
        return (path != null) ? "state" + path : null;
    }

    /** Add the outermost objects within some values. */
    static void addObjects(Iterable<JsonNode> values, Collection<JsonNode> objects) {
        for (JsonNode value : values) {
            if (value.isObject()) {
                objects.add(value);
            }
            else if (value.isArray()) {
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

    /**
     * How often each path occurs. The elements of an array share their paths, because
     * their order may differ.
     */
    private static final class PathCounts {

        private @Nullable Map<String, PathCounts> fields;

        private int count;

        void add(JsonNode value, int weight) {
            if (value.isArray()) {
                value.forEach((element) -> add(element, weight));
            }
            else if (value.isObject()) {
                Map<String, PathCounts> known = Objects.requireNonNullElseGet(this.fields, LinkedHashMap::new);
                this.fields = known;
                value.forEachEntry((name, inner) -> {
                    PathCounts below = known.computeIfAbsent(name, (_) -> new PathCounts());
                    below.count += weight;
                    below.add(inner, weight);
                });
            }
        }

        @Nullable String findNegative() {
            if (this.count < 0) {
                return "";
            }
            for (Map.Entry<String, PathCounts> field : Objects
                .requireNonNullElse(this.fields, Map.<String, PathCounts>of())
                .entrySet()) {
                String path = field.getValue().findNegative();
                if (path != null) {
                    return "." + field.getKey() + path;
                }
            }
            return null;
        }

    }

}
