package io.processhub.internal.json;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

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

    /**
     * The objects of the next state whose counterparts in the known form have been found.
     */
    private final IdentityHashMap<JsonNode, JsonNode> counterparts = new IdentityHashMap<>();

    /**
     * The objects that another seems to have replaced, but that may have changed into it.
     */
    private final IdentityHashMap<JsonNode, JsonNode> predecessors = new IdentityHashMap<>();

    /** Applied last, because the objects are compared until then. */
    private final List<Runnable> copies = new ArrayList<>();

    /** The objects of the known form that have changed or left their places. */
    private final Map<JsonNode, List<JsonNode>> departed = new LinkedHashMap<>();

    /** The objects of the next state that have changed or are new at their places. */
    private final Map<JsonNode, List<JsonNode>> arrived = new LinkedHashMap<>();

    /** All objects of the known form, by content. */
    private final Map<JsonNode, List<JsonNode>> byContent = new LinkedHashMap<>();

    /** The different unknown fields among the objects of one content. */
    private final Map<JsonNode, Set<List<Map<String, JsonNode>>>> variants = new HashMap<>();

    private final Set<JsonNode> unambiguous = new HashSet<>();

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
        if (this.fields.keySet().stream().anyMatch(this::hasValues) && JsonTrees.lacksField(stored, known)) {
            throw new IllegalStateException("it also lacks a field, so one may have been renamed or moved");
        }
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
            List<JsonNode> candidates = new LinkedList<>(known.values());
            stored.forEach((element) -> collect(element, JsonTrees.removeAgreeing(candidates, element)));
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
            // A null may belong to a field that was renamed, and is then dropped.
            if (own.values().stream().anyMatch(UnknownFields::isSet)
                    || known.propertyNames().stream().allMatch(stored::has)) {
                this.fields.put(known, own);
            }
        }
    }

    private static boolean isSet(JsonNode value) {
        return !value.isNull();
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
        Map<JsonNode, List<JsonNode>> candidates = this.added.stream()
            .flatMap((part) -> JsonTrees.objects(part).stream())
            .collect(Collectors.groupingBy((object) -> object, Collectors.toCollection(LinkedList::new)));
        List<JsonNode> lost = new ArrayList<>();
        for (int i = 0; i < this.removed.size(); i++) {
            relocate(this.removed.get(i), candidates, lost);
        }
        Collection<JsonNode> unmatched = JsonTrees.onePerShape(candidates.values()
            .stream()
            .flatMap(List::stream)
            .filter((object) -> !this.counterparts.containsKey(object)));
        for (JsonNode object : lost) {
            if (unmatched.stream().anyMatch((other) -> JsonTrees.isAlike(object, other))) {
                throw new IllegalStateException("an element or object that has them was changed or replaced");
            }
            // The object may have replaced an equal one, which then seems unchanged.
            if (this.byContent.getOrDefault(object, List.of()).size() > this.departed.getOrDefault(object, List.of())
                .size() && variantsOf(object).size() > 1) {
                throw new IllegalStateException(AMBIGUOUS);
            }
        }
        requireCertainReplacements();
        requireIdentifiersInPlace(next);
        requireSameIds(next);
        this.copies.forEach(Runnable::run);
    }

    /** An object has certainly been replaced only if it has moved elsewhere itself. */
    private void requireCertainReplacements() {
        Set<JsonNode> survivors = Collections.newSetFromMap(new IdentityHashMap<>());
        survivors.addAll(this.counterparts.values());
        this.predecessors.forEach((after, before) -> {
            JsonNode source = this.counterparts.get(after);
            if (source != null && !survivors.contains(before) && !valuesOf(source).equals(valuesOf(before))) {
                throw new IllegalStateException("a change could also be a move");
            }
        });
    }

    /**
     * Reject a write in which an object seems to have both moved and changed: a value
     * that only it had now belongs to a similar object, which would get other unknown
     * fields.
     */
    private void requireIdentifiersInPlace(JsonNode next) {
        Map<Map.Entry<String, JsonNode>, List<JsonNode>> nextOwners = JsonTrees.byIdentifier(next);
        Set<JsonNode> withSameId = Collections.newSetFromMap(new IdentityHashMap<>());
        this.counterparts.forEach((after, before) -> {
            if (before.hasNonNull("id") && hasSameId(before, after)) {
                withSameId.add(before);
            }
        });
        JsonTrees.byIdentifier(this.known).forEach((identifier, owners) -> {
            JsonNode owner = owners.getFirst();
            List<JsonNode> heirs = nextOwners.getOrDefault(identifier, List.of());
            if (owners.size() == 1 && heirs.stream().noneMatch((heir) -> this.counterparts.get(heir) == owner)
                    && heirs.stream()
                        .anyMatch((heir) -> JsonTrees.isAlike(owner, heir)
                                && (!withSameId.contains(owner) || hasSameId(owner, heir))
                                && !valuesOf(owner).equals(valuesOf(this.counterparts.getOrDefault(heir, heir))))) {
                throw new IllegalStateException("an object seems to have been both moved and changed");
            }
        });
    }

    /**
     * A nested object with another ID is probably another object, which must not inherit
     * any fields. If only its ID has changed, it must not lose them either.
     */
    private void requireSameIds(JsonNode next) {
        this.counterparts.forEach((after, before) -> {
            if (after != next && before.hasNonNull("id") && after.hasNonNull("id") && !hasSameId(before, after)
                    && JsonTrees.objects(after)
                        .stream()
                        .anyMatch((object) -> !this.byContent.containsKey(object)
                                && hasValues(this.counterparts.getOrDefault(object, object)))) {
                throw new IllegalStateException("they would move to an object with another id");
            }
        });
    }

    /** Add the objects of a part that the other part does not have at the same place. */
    private static void addChanged(JsonNode part, JsonNode other, Map<JsonNode, List<JsonNode>> changed) {
        if (part.isObject() && !part.equals(other)) {
            changed.computeIfAbsent(part, (_) -> new ArrayList<>()).add(part);
            part.forEachEntry((name, value) -> addChanged(value, other.path(name), changed));
        }
        else if (part.isArray()) {
            Map<JsonNode, Integer> others = new HashMap<>();
            if (other.isArray()) {
                other.forEach((element) -> others.merge(element, 1, Integer::sum));
            }
            for (JsonNode element : part) {
                if (others.merge(element, -1, Integer::sum) < 0) {
                    addChanged(element, MissingNode.getInstance(), changed);
                }
            }
        }
    }

    /** Return whether an object may have moved away, or another one to its place. */
    private boolean isDisplaced(JsonNode before, JsonNode after) {
        return !before.equals(after)
                && (!before.isEmpty() && this.arrived.containsKey(before) || variantsOf(after).stream()
                    .filter((other) -> !after.isEmpty() || !other.getFirst().isEmpty())
                    .anyMatch((other) -> !other.equals(allFieldsOf(before))));
    }

    private Set<List<Map<String, JsonNode>>> variantsOf(JsonNode content) {
        return this.variants.computeIfAbsent(content,
                (_) -> this.byContent.getOrDefault(content, List.of())
                    .stream()
                    .map(this::allFieldsOf)
                    .collect(Collectors.toSet()));
    }

    private void match(JsonNode before, JsonNode after) {
        if (before.isObject() && after.isObject() && JsonTrees.hasSameType(before, after)
                && !isDisplaced(before, after)) {
            // The name may also be an ordinary field of another class, so the values
            // cannot be deleted as those of a sealed subtype are.
            if (hasValues(before)
                    && this.typeProperties.stream().anyMatch((name) -> !before.path(name).equals(after.path(name)))) {
                throw new IllegalStateException("they would move to another class");
            }
            this.counterparts.put(after, before);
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
            addPredecessors(before, after);
            this.removed.add(before);
            this.added.add(after);
        }
    }

    private void addPredecessors(JsonNode before, JsonNode after) {
        if (before.isObject() && after.isObject() && JsonTrees.isAlike(before, after) && hasSameId(before, after)) {
            this.predecessors.put(after, before);
            before.forEachEntry((name, value) -> addPredecessors(value, after.path(name)));
        }
    }

    private static boolean hasSameId(JsonNode one, JsonNode other) {
        return one.path("id").equals(other.path("id"));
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
    private void relocate(JsonNode part, Map<JsonNode, List<JsonNode>> candidates, List<JsonNode> lost) {
        if (!fieldsOf(part).isEmpty()) {
            for (List<JsonNode> equal = candidates.getOrDefault(part, List.of()); !equal.isEmpty();) {
                JsonNode candidate = equal.removeFirst();
                if (!this.counterparts.containsKey(candidate)) {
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
        if (this.unambiguous.add(moved) && sources.stream().anyMatch(this::hasValues)
                && (this.arrived.getOrDefault(moved, List.of()).size() > sources.size()
                        || sources.stream().map(this::allFieldsOf).distinct().count() > 1)) {
            throw new IllegalStateException(AMBIGUOUS);
        }
    }

    private boolean hasValues(JsonNode object) {
        return !valuesOf(object).isEmpty();
    }

    private Set<Map.Entry<String, JsonNode>> valuesOf(JsonNode object) {
        return fieldsOf(object).entrySet()
            .stream()
            .filter((field) -> isSet(field.getValue()))
            .collect(Collectors.toSet());
    }

    private Map<String, JsonNode> fieldsOf(JsonNode object) {
        return this.fields.getOrDefault(object, Map.of());
    }

    private List<Map<String, JsonNode>> allFieldsOf(JsonNode part) {
        return JsonTrees.objects(part).stream().map(this::fieldsOf).toList();
    }

}
