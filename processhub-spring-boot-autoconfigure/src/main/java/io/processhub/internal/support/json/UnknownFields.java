package io.processhub.internal.support.json;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;

import org.springframework.util.Assert;

/**
 * The fields of a stored state that only a newer release has, and that this release
 * copies into the state that it writes. An instance serves one write.
 * <p>
 * JSON has no object identity, so the fields stay only with the root, an unchanged
 * object, or one with the same ID or map key. Any other object that has some may only be
 * removed.
 */
final class UnknownFields {

    private static final Object NO_LABEL = new Object();

    private final JsonNode stored;

    private final JsonNode known;

    private final Set<String> names;

    private final DiscardedFields discarded;

    private final StateTrees trees;

    /** The unknown fields of each object in the known form. */
    private final IdentityHashMap<JsonNode, Map<String, JsonNode>> fields = new IdentityHashMap<>();

    /** The object of the known form that each one in the next state continues. */
    private final IdentityHashMap<JsonNode, JsonNode> matches = new IdentityHashMap<>();

    /** The objects of both states that have a match. */
    private final Set<JsonNode> matched = identitySet();

    /** The objects of the known form that are no longer at their places. */
    private final List<JsonNode> removed = new ArrayList<>();

    /** The objects of the next state that are new at their places. */
    private final List<JsonNode> added = new ArrayList<>();

    /** The object that has taken the place of one of its class without an identity. */
    private final IdentityHashMap<JsonNode, JsonNode> successors = new IdentityHashMap<>();

    /** The map keys of the objects in both states. */
    private final IdentityHashMap<JsonNode, Object> keys = new IdentityHashMap<>();

    /**
     * Find the unknown fields.
     * @param known the stored state as {@code trees} has written it
     * @param names the names that the deserializer has skipped
     * @throws IllegalStateException if a value cannot be kept
     */
    UnknownFields(JsonNode stored, JsonNode known, Set<String> names, DiscardedFields discarded, StateTrees trees) {
        this.stored = stored;
        this.known = known;
        this.names = names;
        this.discarded = discarded;
        this.trees = trees;
        collect(stored, known);
        String missing = this.fields.keySet().stream().anyMatch(this::hasValues)
                ? JsonTrees.findMissingField(stored, known) : null;
        Assert.state(missing == null, () -> "it also lacks " + missing + ", so one may have been renamed or moved");
    }

    private void collect(JsonNode stored, JsonNode known) {
        if (!stored.isContainer() || !hasUnknownName(stored)) {
            return;
        }
        if (known.getNodeType() != stored.getNodeType()) {
            if (this.names.stream()
                .flatMap((name) -> stored.findValues(name).stream())
                .anyMatch(UnknownFields::isSet)) {
                throw new IllegalStateException("this release writes state"
                        + JsonTrees.findPath(this.stored, (node) -> node == stored) + " in another form");
            }
        }
        else if (stored.isArray()) {
            Iterator<JsonNode> counterparts = JsonTrees.counterparts(stored, known).iterator();
            stored.forEach((element) -> collect(element, counterparts.next()));
        }
        else {
            Map<String, JsonNode> own = new LinkedHashMap<>();
            stored.forEachEntry((name, value) -> {
                if (!known.has(name) && this.discarded.contains(this.trees.classOf(known), name)) {
                    return;
                }
                if (this.names.contains(name) && !known.has(name)) {
                    own.put(name, value);
                }
                else {
                    collect(value, known.path(name));
                }
            });
            // A null may belong to a field that was renamed, and is then dropped.
            if (isAnySet(own) || known.propertyNames().stream().allMatch(stored::has)) {
                this.fields.put(known, own);
            }
        }
    }

    private boolean hasUnknownName(JsonNode value) {
        for (String name : this.names) {
            if (value.has(name) || value.findValue(name) != null) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSet(JsonNode value) {
        return !value.isNull();
    }

    private static boolean isAnySet(Map<String, JsonNode> fields) {
        for (JsonNode value : fields.values()) {
            if (isSet(value)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Add the fields to the next state.
     * @throws UnknownFieldsException if it may have changed an object that has no
     * identity
     */
    void copyTo(JsonNode next) {
        compare(this.known, next, true);
        // Outer objects are matched first, because they take their parts with them.
        Set<JsonNode> opened = identitySet();
        for (int progress = -1; progress < this.matched.size() + opened.size();) {
            progress = this.matched.size() + opened.size();
            matchBy(this.trees::contentOf, this.removed, this.added, false);
            matchBy(this::identityOf, this.removed, this.added, false);
            if (progress == this.matched.size() + opened.size()) {
                openUnmatched(opened);
            }
        }
        Map<Class<?>, Set<Object>> arrived = unmatched(this.added)
            .collect(Collectors.groupingBy(this.trees::classOf, Collectors.mapping(this::labelOf, Collectors.toSet())));
        unmatched(this.removed).filter(this::hasValues).forEach((one) -> {
            Set<Object> labels = arrived.getOrDefault(this.trees.classOf(one), Set.of());
            Object label = labelOf(one);
            if (!labels.isEmpty() && (label == NO_LABEL || labels.contains(label) || labels.contains(NO_LABEL))) {
                throw new UnknownFieldsException("the write changes or replaces state"
                        + JsonTrees.findPath(this.known, (node) -> node == one)
                        + ", which no property 'id' or map key identifies. This release can only remove that object,"
                        + " in a write that adds no other of its class",
                        Map.of(this.trees.classOf(one), namesWithValues(one)));
            }
        });
        this.matches.forEach((after, before) -> fieldsOf(before).forEach(after.asObject()::putIfAbsent));
    }

    /** Continue with the parts of the objects that have no match. */
    private void openUnmatched(Set<JsonNode> opened) {
        // An equal part of an object with another ID or key is another part.
        Set<Class<?>> replacing = unmatched(this.added).filter((one) -> labelOf(one) != NO_LABEL)
            .map(this.trees::classOf)
            .collect(Collectors.toSet());
        Stream<JsonNode> arrived = unmatched(this.added);
        unmatched(this.removed).forEach((before) -> {
            JsonNode after = this.successors.get(before);
            if (after != null && !this.matched.contains(after) && opened.add(before)) {
                opened.add(after);
                if (!hasValues(before)) {
                    this.matches.put(after, before);
                }
                compareParts(before, after);
            }
            else if ((labelOf(before) == NO_LABEL || !replacing.contains(this.trees.classOf(before)))
                    && opened.add(before)) {
                compareParts(before, MissingNode.getInstance());
            }
        });
        arrived.filter(opened::add).forEach((after) -> compareParts(MissingNode.getInstance(), after));
    }

    /**
     * Compare the values at one place.
     * @param identified whether that place is the root, or a key in a map
     */
    private void compare(JsonNode before, JsonNode after, boolean identified) {
        if (before.isArray() && after.isArray()) {
            matchBy(this.trees::contentOf, before.values(), after.values(), true);
            matchBy(this::identityOf, before.values(), after.values(), false);
        }
        else if (before.isObject() && after.isObject() && this.trees.classOf(before) == this.trees.classOf(after)) {
            if (before == this.known || (this.trees.hasId(before) ? identityOf(before).equals(identityOf(after))
                    : identified || this.trees.contentOf(before) == this.trees.contentOf(after))) {
                this.matches.put(after, before);
                Collections.addAll(this.matched, before, after);
                compareParts(before, after);
                return;
            }
            if (!this.trees.hasId(before)) {
                this.successors.put(before, after);
            }
        }
        JsonTrees.addObjects(List.of(before), this.removed);
        JsonTrees.addObjects(List.of(after), this.added);
    }

    private void compareParts(JsonNode before, JsonNode after) {
        boolean map = this.trees.classOf(before) == Map.class || this.trees.classOf(after) == Map.class;
        for (String name : before.propertyNames()) {
            compareField(name, before.path(name), after.path(name), map);
        }
        for (String name : after.propertyNames()) {
            if (!before.has(name)) {
                compareField(name, before.path(name), after.path(name), map);
            }
        }
    }

    private void compareField(String name, JsonNode before, JsonNode after, boolean inMap) {
        if (before.isContainer() || after.isContainer()) {
            if (inMap) {
                this.keys.put(before, name);
                this.keys.put(after, name);
            }
            compare(before, after, inMap);
        }
    }

    /**
     * Match the parts that have the same key, unless there are several possible results.
     * @param ordered whether their order decides, provided that none was removed
     */
    private void matchBy(Function<JsonNode, Object> key, Collection<JsonNode> before, Collection<JsonNode> after,
            boolean ordered) {
        Map<Object, List<JsonNode>> next = unmatched(after).collect(Collectors.groupingBy(key));
        unmatched(before).collect(Collectors.groupingBy(key)).forEach((shared, sources) -> {
            List<JsonNode> targets = next.getOrDefault(shared, List.of());
            if (ordered && targets.size() >= sources.size() || !targets.isEmpty() && targets.size() <= sources.size()
                    && (sources.size() == 1 || sources.stream().map(this::valuesWithin).distinct().count() == 1)) {
                for (int i = 0; i < Math.min(sources.size(), targets.size()); i++) {
                    compare(sources.get(i), targets.get(i), false);
                }
            }
        });
    }

    private Stream<JsonNode> unmatched(Collection<JsonNode> parts) {
        return List.copyOf(parts).stream().filter((part) -> !this.matched.contains(part));
    }

    /** Return the class and the ID, or a value that equals no other. */
    private Object identityOf(JsonNode part) {
        return this.trees.hasId(part) ? List.of(this.trees.classOf(part), labelOf(part)) : new Object();
    }

    /** Return the ID or map key, which shows that two objects are different ones. */
    private Object labelOf(JsonNode object) {
        return this.trees.hasId(object) ? this.trees.contentOf(object.path("id"))
                : this.keys.getOrDefault(object, NO_LABEL);
    }

    private boolean hasValues(JsonNode object) {
        return isAnySet(fieldsOf(object));
    }

    private Set<String> namesWithValues(JsonNode object) {
        return fieldsOf(object).entrySet()
            .stream()
            .filter((field) -> isSet(field.getValue()))
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    }

    private static Set<JsonNode> identitySet() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }

    /** Return the unknown values other than null, at any depth. */
    private Map<String, Object> valuesWithin(JsonNode part) {
        Map<String, Object> values = new HashMap<>(fieldsOf(part));
        values.values().removeIf(NullNode.class::isInstance);
        JsonTrees.members(part).forEach((step, inner) -> {
            Map<String, Object> below = valuesWithin(inner);
            if (!below.isEmpty()) {
                values.put(part.isArray() ? step + this.trees.contentOf(inner) : step, below);
            }
        });
        return values;
    }

    private Map<String, JsonNode> fieldsOf(JsonNode object) {
        return this.fields.getOrDefault(object, Map.of());
    }

}
