package io.processhub.internal.json;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;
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
 * The fields stay at their place, and with an unchanged object that is in a collection or
 * has moved. A nested object counts as replaced if its property {@code id} differs, or if
 * all of its several known fields or non-null values do. A write is rejected if it
 * replaces an object that has such fields, or leaves more than one possibility for which
 * object has them.
 */
final class UnknownFields {

    private static final String ID = "id";

    private final JsonNode stored;

    private final JsonNode known;

    private final Set<String> names;

    private final StateTrees trees;

    /** The unknown fields of each object in the known form, and of its match. */
    private final IdentityHashMap<JsonNode, Map<String, JsonNode>> fields = new IdentityHashMap<>();

    private final List<Match> matches = new ArrayList<>();

    /** The objects of the known form that are no longer at their places. */
    private final List<JsonNode> removed = new ArrayList<>();

    /** The removed objects whose places other objects have taken. */
    private final Set<JsonNode> replaced = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The objects of the next state that are new at their places, outermost first. */
    private final List<JsonNode> added = new ArrayList<>();

    /**
     * Find the unknown fields.
     * @param known the stored state as {@code trees} has written it
     * @param names the names that the deserializer has skipped
     * @throws IllegalStateException if a value cannot be kept
     */
    UnknownFields(JsonNode stored, JsonNode known, Set<String> names, StateTrees trees) {
        this.stored = stored;
        this.known = known;
        this.names = names;
        this.trees = trees;
        collect(stored, known);
        String missing = valuesWithin(known).isEmpty() ? null : JsonTrees.findMissingField(stored, known);
        Assert.state(missing == null, () -> "it also lacks " + missing + ", so one may have been renamed or moved");
    }

    private void collect(JsonNode stored, JsonNode known) {
        if (this.names.stream().allMatch((name) -> stored.findValue(name) == null)) {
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
                if (this.names.contains(name) && !known.has(name)) {
                    own.put(name, value);
                }
                else {
                    collect(value, known.path(name));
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
     * @throws IllegalStateException if the write must be rejected
     */
    void copyTo(JsonNode next) {
        try {
            matchState(next);
        }
        catch (IllegalStateException ex) {
            // Similar objects that have exchanged places look like changed ones at first.
            markExchanged();
            this.matches.forEach((one) -> this.fields.remove(one.after()));
            Stream.of(this.matches, this.removed, this.added).forEach(List::clear);
            matchState(next);
        }
        this.matches.forEach((one) -> fieldsOf(one.before()).forEach(one.after().asObject()::putIfAbsent));
    }

    /** A difference in one field is never a move: a transfer can swap two balances. */
    private void markExchanged() {
        Map<Integer, List<JsonNode>> origins = withChanged(this.removed, Match::before);
        Map<Integer, List<JsonNode>> targets = withChanged(this.added, Match::after);
        changed().filter((one) -> !equalTo(one.after(), origins).isEmpty() && !equalTo(one.before(), targets).isEmpty())
            .filter((one) -> differences(one.before(), one.after()).size() > 1)
            .forEach((one) -> this.replaced.add(one.before()));
    }

    private void matchState(JsonNode next) {
        match(this.known, next);
        Map<Integer, List<JsonNode>> departed = byContent(this.removed.stream());
        Map<Integer, List<JsonNode>> arrived = byContent(this.added.stream());
        ToIntFunction<JsonNode> surplus = (object) -> equalTo(object, arrived).size()
                - equalTo(object, departed).size();
        rejectReplacements(surplus);
        matchMoves(surplus);
    }

    private void match(JsonNode before, JsonNode after) {
        boolean objects = before.isObject() && after.isObject()
                && before.path(SealedTypeIntrospector.PROPERTY).equals(after.path(SealedTypeIntrospector.PROPERTY));
        if (before.isArray() && after.isArray()) {
            matchElements(before, after);
        }
        else if (objects && (areEqual(before, after) || !isReplaced(before, after))) {
            this.matches.add(new Match(before, after));
            this.fields.put(after, fieldsOf(before));
            namesOf(before, after).forEach((name) -> match(before.path(name), after.path(name)));
        }
        else {
            JsonTrees.addObjects(before, this.removed);
            JsonTrees.addObjects(after, this.added);
            if (objects) {
                this.replaced.add(before);
            }
        }
    }

    private boolean isReplaced(JsonNode before, JsonNode after) {
        List<String> own = namesOf(before, after).filter((name) -> this.trees.isField(before, name)).toList();
        // Unrelated objects often leave the same optional field unset.
        List<String> set = own.stream().filter(before::hasNonNull).toList();
        List<String> compared = (set.size() > 1) ? set : own;
        boolean differs = idOf(before).isPresent() ? !idOf(before).equals(idOf(after))
                : compared.size() > 1 && differences(before, after).containsAll(compared);
        return differs && before != this.known || this.replaced.contains(before)
                || this.trees.classOf(before) != this.trees.classOf(after);
    }

    private void matchElements(JsonNode before, JsonNode after) {
        Map<Integer, List<JsonNode>> next = byContent(after.valueStream());
        byContent(before.valueStream()).forEach((content, sources) -> {
            List<JsonNode> targets = Objects.requireNonNullElse(next.remove(content), List.of());
            reject(!targets.isEmpty() && targets.size() < sources.size() && variants(sources).size() > 1, before,
                    "has lost one of several elements that differ only in them");
            for (int i = 0; i < Math.max(sources.size(), targets.size()); i++) {
                match((i < sources.size()) ? sources.get(i) : MissingNode.getInstance(),
                        (i < targets.size()) ? targets.get(i) : MissingNode.getInstance());
            }
        });
        next.values().forEach((targets) -> targets.forEach((one) -> JsonTrees.addObjects(one, this.added)));
    }

    /** An object that disappears while one of its class appears may have become that. */
    private void rejectReplacements(ToIntFunction<JsonNode> surplus) {
        Map<Class<?>, Set<Optional<Integer>>> newIds = new HashMap<>();
        this.added.stream()
            .filter((one) -> surplus.applyAsInt(one) > 0)
            .forEach((one) -> newIds.computeIfAbsent(this.trees.classOf(one), (_) -> new HashSet<>()).add(idOf(one)));
        for (JsonNode object : this.removed) {
            if (surplus.applyAsInt(object) < 0 && !valuesWithin(object).isEmpty()) {
                boolean own = fieldsOf(object).values().stream().anyMatch(UnknownFields::isSet);
                reject(this.replaced.contains(object) && (own || idOf(object).isPresent()), object,
                        "was replaced by an object with another id, another class or other values in all fields");
                Set<Optional<Integer>> ids = newIds.get(this.trees.classOf(object));
                reject(ids != null && (own || !ids.contains(idOf(object))), object, "was changed or replaced");
            }
        }
    }

    private void matchMoves(ToIntFunction<JsonNode> surplus) {
        Map<Integer, List<JsonNode>> origins = withChanged(this.removed, Match::before);
        origins.replaceAll((_, equal) -> variants(equal));
        Set<JsonNode> moved = Collections.newSetFromMap(new IdentityHashMap<>());
        for (JsonNode object : List.copyOf(this.added)) {
            List<JsonNode> sources = equalTo(object, origins);
            if (!sources.isEmpty() && !moved.contains(object)) {
                reject(sources.size() > 1
                        || surplus.applyAsInt(object) > 0 && !valuesWithin(sources.getFirst()).isEmpty(),
                        sources.getFirst(), "was copied, or has moved as one of several equal objects");
                match(sources.getFirst(), object);
                JsonTrees.addObjects(object, moved);
            }
        }
        for (Match one : changed().toList()) {
            reject(equalTo(one.after(), origins).stream()
                .anyMatch((origin) -> !valuesWithin(origin).equals(valuesWithin(one.after()))), one.before(),
                    "has a change that could also be a move");
        }
    }

    private Stream<Match> changed() {
        return this.matches.stream()
            .filter((one) -> this.trees.classOf(one.before()) != Map.class && !areEqual(one.before(), one.after()));
    }

    private Map<Integer, List<JsonNode>> withChanged(List<JsonNode> objects, Function<Match, JsonNode> side) {
        return byContent(Stream.concat(objects.stream(), changed().map(side)));
    }

    private List<String> differences(JsonNode one, JsonNode other) {
        return namesOf(one, other).filter((name) -> !areEqual(one.path(name), other.path(name))).toList();
    }

    private void reject(boolean condition, JsonNode part, String problem) {
        Assert.state(!condition,
                () -> "state" + JsonTrees.findPath(this.known, (node) -> node == part) + " " + problem);
    }

    private static Stream<String> namesOf(JsonNode one, JsonNode other) {
        return Stream.concat(one.propertyNames().stream(), other.propertyNames().stream()).distinct();
    }

    private Optional<Integer> idOf(JsonNode object) {
        return (object.hasNonNull(ID) && this.trees.isField(object, ID))
                ? Optional.of(this.trees.contentOf(object.path(ID))) : Optional.empty();
    }

    private boolean areEqual(JsonNode one, JsonNode other) {
        return this.trees.contentOf(one) == this.trees.contentOf(other);
    }

    private Map<Integer, List<JsonNode>> byContent(Stream<JsonNode> parts) {
        return parts.collect(Collectors.groupingBy(this.trees::contentOf));
    }

    private List<JsonNode> equalTo(JsonNode part, Map<Integer, List<JsonNode>> groups) {
        return groups.getOrDefault(this.trees.contentOf(part), List.of());
    }

    /** Return one of each group of equal parts that also have equal unknown values. */
    private List<JsonNode> variants(List<JsonNode> equal) {
        Set<Map<String, Object>> seen = new HashSet<>();
        return equal.stream().filter((part) -> seen.add(valuesWithin(part))).toList();
    }

    /** Return the unknown values at any depth. A null never causes a rejection. */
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

    private record Match(JsonNode before, JsonNode after) {
    }

}
