package io.processhub.internal.json;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The fields of a stored state that only a newer release has, and that this release
 * copies into the state that it writes. An instance serves one write.
 * <p>
 * An object is identified by its path. An element of an array has no such identity, so it
 * is identified by its content, as is an object that has moved.
 */
final class UnknownFields {

    private static final String AMBIGUOUS = "they could belong to any of several equal objects";

    private final Set<String> names;

    /** The unknown fields of each object in the known form. */
    private final IdentityHashMap<JsonNode, Map<String, JsonNode>> fields = new IdentityHashMap<>();

    /** The parts of the known form that the next state does not have at their paths. */
    private final List<JsonNode> removed = new ArrayList<>();

    /** The parts of the next state that the known form does not have at their paths. */
    private final List<JsonNode> added = new ArrayList<>();

    /** The objects of the next state whose counterparts have been found. */
    private final Set<JsonNode> matched = Collections.newSetFromMap(new IdentityHashMap<>());

    /** Applied last, because the objects are compared until then. */
    private final List<Runnable> copies = new ArrayList<>();

    /** The objects of the known form that have changed or left their places. */
    private final Map<JsonNode, List<JsonNode>> departed = new LinkedHashMap<>();

    /** The objects of the next state that have changed or are new at their places. */
    private final Map<JsonNode, List<JsonNode>> arrived = new LinkedHashMap<>();

    /** All objects of the known form, by content. */
    private final Map<JsonNode, List<JsonNode>> byContent = new LinkedHashMap<>();

    private final Set<String> typeProperties;

    private final JsonNode known;

    /**
     * Find the unknown fields.
     * @param known the stored state as this release would write it
     * @param names the names that the deserializer has skipped
     * @param typeProperties the names that the application has given to type identifiers
     * @throws IllegalStateException if a value cannot be kept
     */
    UnknownFields(JsonNode stored, JsonNode known, Set<String> names, Set<String> typeProperties) {
        this.typeProperties = typeProperties;
        this.names = names;
        this.known = known;
        collect(stored, known);
    }

    private void collect(JsonNode stored, @Nullable JsonNode known) {
        if (this.names.stream().allMatch((name) -> stored.findValue(name) == null)) {
            return;
        }
        if (known == null || known.getNodeType() != stored.getNodeType()) {
            if (this.names.stream()
                .flatMap((name) -> stored.findValues(name).stream())
                .anyMatch(UnknownFields::isSet)) {
                throw new IllegalStateException("this release writes the enclosing value in another form");
            }
        }
        else if (stored.isArray()) {
            List<JsonNode> candidates = new ArrayList<>(known.values());
            stored.forEach((element) -> collect(element, removeAgreeing(candidates, element)));
        }
        else {
            Map<String, JsonNode> own = new LinkedHashMap<>();
            stored.forEachEntry((name, value) -> {
                if (this.names.contains(name) && !known.has(name)) {
                    own.put(name, value);
                }
                else {
                    collect(value, known.get(name));
                }
            });
            if (known.propertyNames().stream().allMatch(stored::has)) {
                this.fields.put(known, own);
            }
            else if (own.values().stream().anyMatch(UnknownFields::isSet)) {
                throw new IllegalStateException("it also lacks a field, so one may have been renamed");
            }
        }
    }

    private static boolean isSet(JsonNode value) {
        return !value.isNull();
    }

    private static @Nullable JsonNode removeAgreeing(List<JsonNode> candidates, JsonNode element) {
        for (int i = 0; i < candidates.size(); i++) {
            if (agree(element, candidates.get(i))) {
                return candidates.remove(i);
            }
        }
        return null;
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
            List<JsonNode> candidates = new ArrayList<>(other.values());
            return one.size() == other.size()
                    && one.valueStream().allMatch((element) -> removeAgreeing(candidates, element) != null);
        }
        return one.equals(other);
    }

    /**
     * Add the fields to the next state. Those of a deleted object are deleted with it.
     * @throws IllegalStateException if the object that should have a value is ambiguous
     */
    void copyTo(JsonNode next) {
        addChanged(this.known, next, this.departed);
        addChanged(next, this.known, this.arrived);
        addChanged(this.known, MissingNode.getInstance(), this.byContent);
        match(this.known, next);
        List<JsonNode> candidates = new ArrayList<>();
        this.added.forEach((part) -> addObjects(part, candidates));
        List<JsonNode> lost = new ArrayList<>();
        for (int i = 0; i < this.removed.size(); i++) {
            relocate(this.removed.get(i), candidates, lost);
        }
        for (JsonNode object : lost) {
            if (candidates.stream().anyMatch((other) -> !this.matched.contains(other) && isAlike(object, other))) {
                throw new IllegalStateException("an element that has them was changed or replaced");
            }
            // The object may have replaced an equal one, which then seems unchanged.
            List<JsonNode> equal = this.byContent.getOrDefault(object, List.of());
            if (equal.size() > this.departed.getOrDefault(object, List.of()).size()
                    && equal.stream().map(this::allFieldsOf).distinct().count() > 1) {
                throw new IllegalStateException(AMBIGUOUS);
            }
        }
        this.copies.forEach(Runnable::run);
    }

    /** Add the objects of a part that the other part does not have at the same place. */
    private static void addChanged(JsonNode part, JsonNode other, Map<JsonNode, List<JsonNode>> changed) {
        if (part.isObject() && !part.equals(other)) {
            changed.computeIfAbsent(part, (_) -> new ArrayList<>()).add(part);
            part.forEachEntry((name, value) -> addChanged(value, other.path(name), changed));
        }
        else if (part.isArray()) {
            List<JsonNode> others = new ArrayList<>(other.isArray() ? other.values() : List.of());
            for (JsonNode element : part) {
                if (!others.remove(element)) {
                    addChanged(element, MissingNode.getInstance(), changed);
                }
            }
        }
    }

    /** Return whether an object may have moved away, or another one to its place. */
    private boolean isDisplaced(JsonNode before, JsonNode after) {
        return !before.equals(after) && (!before.isEmpty() && this.arrived.containsKey(before)
                || this.byContent.getOrDefault(after, List.of())
                    .stream()
                    .filter((other) -> !other.isEmpty() || !fieldsOf(other).isEmpty())
                    .anyMatch((other) -> !allFieldsOf(other).equals(allFieldsOf(before))));
    }

    private void match(JsonNode before, JsonNode after) {
        if (before.isObject() && after.isObject() && hasSameType(before, after) && !isDisplaced(before, after)) {
            // The name may also be an ordinary field of another class, so the values
            // cannot be deleted as those of a sealed subtype are.
            if (hasValues(before)
                    && this.typeProperties.stream().anyMatch((name) -> !before.path(name).equals(after.path(name)))) {
                throw new IllegalStateException("they would move to another class");
            }
            this.matched.add(after);
            Map<String, JsonNode> own = fieldsOf(before);
            this.copies.add(() -> own.forEach(((ObjectNode) after)::putIfAbsent));
            before.forEachEntry((name, value) -> match(value, after.path(name)));
            after.propertyStream()
                .filter((field) -> !before.has(field.getKey()))
                .forEach((field) -> this.added.add(field.getValue()));
        }
        else if (before.isArray() && after.isArray()) {
            matchElements(before, after);
        }
        else {
            this.removed.add(before);
            this.added.add(after);
        }
    }

    private void matchElements(JsonNode before, JsonNode after) {
        Map<JsonNode, List<JsonNode>> unmatched = new LinkedHashMap<>();
        after.forEach((element) -> unmatched.computeIfAbsent(element, (_) -> new ArrayList<>()).add(element));
        Map<JsonNode, JsonNode> firstOfEqual = new LinkedHashMap<>();
        for (JsonNode element : before) {
            JsonNode first = firstOfEqual.putIfAbsent(element, element);
            List<JsonNode> equal = unmatched.get(element);
            if (equal != null && !equal.isEmpty()) {
                match(element, equal.removeFirst());
            }
            else if (equal != null && first != null && !allFieldsOf(first).equals(allFieldsOf(element))) {
                throw new IllegalStateException("one of several elements that differ only in them was removed");
            }
            else {
                this.removed.add(element);
            }
        }
        unmatched.values().forEach(this.added::addAll);
    }

    /** Find the objects of a removed part among those that were added elsewhere. */
    private void relocate(JsonNode part, List<JsonNode> candidates, List<JsonNode> lost) {
        if (!fieldsOf(part).isEmpty()) {
            for (JsonNode candidate : candidates) {
                if (!this.matched.contains(candidate) && candidate.equals(part)) {
                    requireUnambiguous(part);
                    match(part, candidate);
                    return;
                }
            }
            if (hasValues(part)) {
                lost.add(part);
            }
        }
        part.forEach((inner) -> relocate(inner, candidates, lost));
    }

    private void requireUnambiguous(JsonNode moved) {
        List<JsonNode> sources = this.departed.getOrDefault(moved, List.of());
        if (sources.stream().anyMatch(this::hasValues)
                && (this.arrived.getOrDefault(moved, List.of()).size() > sources.size()
                        || sources.stream().map(this::allFieldsOf).distinct().count() > 1)) {
            throw new IllegalStateException(AMBIGUOUS);
        }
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

    private boolean hasValues(JsonNode object) {
        return fieldsOf(object).values().stream().anyMatch(UnknownFields::isSet);
    }

    private Map<String, JsonNode> fieldsOf(JsonNode object) {
        return this.fields.getOrDefault(object, Map.of());
    }

    private List<Map<String, JsonNode>> allFieldsOf(JsonNode part) {
        List<JsonNode> objects = new ArrayList<>();
        addObjects(part, objects);
        return objects.stream().map(this::fieldsOf).toList();
    }

    private static void addObjects(JsonNode part, List<JsonNode> objects) {
        if (part.isObject()) {
            objects.add(part);
        }
        part.forEach((inner) -> addObjects(inner, objects));
    }

    private static boolean hasSameType(JsonNode one, JsonNode other) {
        return Objects.equals(one.get(SealedTypeIntrospector.PROPERTY), other.get(SealedTypeIntrospector.PROPERTY));
    }

    /** Return whether two objects may have one class, which can omit empty fields. */
    private static boolean isAlike(JsonNode one, JsonNode other) {
        return hasSameType(one, other) && (one.propertyNames().stream().allMatch(other::has)
                || other.propertyNames().stream().allMatch(one::has));
    }

}
