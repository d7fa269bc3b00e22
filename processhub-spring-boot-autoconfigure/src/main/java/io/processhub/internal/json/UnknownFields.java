package io.processhub.internal.json;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

import org.springframework.util.Assert;

/**
 * The fields of a stored state that only a newer release has, and that this release
 * copies into the state that it writes. An instance serves one write.
 * <p>
 * JSON has no object identity, so objects are matched first by their places, and the rest
 * by their values or IDs. An object without a certain match loses its unknown fields.
 */
final class UnknownFields {

    private static final String ID = "id";

    private final JsonNode stored;

    private final JsonNode known;

    private final Set<String> names;

    private final StateTrees trees;

    /** The unknown fields of each object in the known form. */
    private final IdentityHashMap<JsonNode, Map<String, JsonNode>> fields = new IdentityHashMap<>();

    /** The match of each object in the next state. */
    private final IdentityHashMap<JsonNode, Match> matches = new IdentityHashMap<>();

    /** The objects of both states that have a match. */
    private final Set<JsonNode> matched = identitySet();

    /** The objects of the known form that are no longer at their places. */
    private final List<JsonNode> removed = new ArrayList<>();

    /** The objects of the next state that are new at their places. */
    private final List<JsonNode> added = new ArrayList<>();

    /** The objects whose places similar objects have taken. */
    private final Set<JsonNode> displaced = identitySet();

    /** The displaced values of maps, and the objects that are now under their keys. */
    private final List<JsonNode> exchangedValues = new ArrayList<>();

    /** The objects that may have either changed or moved. */
    private final Set<JsonNode> ambiguous = identitySet();

    /**
     * Identifies the maps within a replaced object, whose entries still have their keys.
     */
    private final IdentityHashMap<JsonNode, Object> mapIds = new IdentityHashMap<>();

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
     * Add the fields to the next state.
     * @return the deleted fields by path, unless the write only removes their objects
     */
    Map<String, List<String>> copyTo(JsonNode next) {
        matchState(next);
        findHiddenMoves();
        if (!this.displaced.isEmpty() || !this.ambiguous.isEmpty()) {
            matchState(next);
        }
        if (!this.matched.containsAll(this.exchangedValues)) {
            // They have only taken each other's former values, so their keys decide.
            this.exchangedValues.forEach(this.displaced::remove);
            matchState(next);
        }
        this.matches.forEach((after, one) -> fieldsOf(one.before()).forEach(after.asObject()::putIfAbsent));
        Map<String, List<String>> deleted = new LinkedHashMap<>();
        if (!this.matched.containsAll(this.added)) {
            findDeleted(this.known, "state", deleted);
        }
        return deleted;
    }

    private void findDeleted(JsonNode part, String path, Map<String, List<String>> deleted) {
        if (!this.matched.contains(part) && fieldsOf(part).values().stream().anyMatch(UnknownFields::isSet)) {
            deleted.put(path, List.copyOf(fieldsOf(part).keySet()));
        }
        JsonTrees.members(part).forEach((step, inner) -> findDeleted(inner, path + step, deleted));
    }

    /** Outer objects are matched first, because they take their parts with them. */
    private void matchState(JsonNode next) {
        Stream.of(this.matches.keySet(), this.matched, this.removed, this.added).forEach(Collection::clear);
        match(this.known, next, true);
        Set<JsonNode> opened = identitySet();
        for (int progress = -1; progress < this.matched.size() + opened.size();) {
            progress = this.matched.size() + opened.size();
            matchBy(this.trees::contentOf, this.removed, this.added, false);
            matchBy(this::identityOf, this.removed, this.added, false);
            if (progress == this.matched.size() + opened.size()) {
                // An equal part of an object with another ID is another part.
                Set<Class<?>> replacing = unmatched(this.added).map(this.trees::classOf).collect(Collectors.toSet());
                unmatched(this.removed)
                    .filter((one) -> idOf(one).isEmpty() || !replacing.contains(this.trees.classOf(one)))
                    .filter(opened::add)
                    .forEach((one) -> JsonTrees.addObjects(one, this.removed));
                unmatched(this.added).filter(opened::add).forEach((one) -> JsonTrees.addObjects(one, this.added));
            }
        }
    }

    private void match(JsonNode before, JsonNode after, boolean keyed) {
        if (before.isArray() && after.isArray()) {
            matchBy(this.trees::contentOf, before.values(), after.values(), true);
            matchBy(this::identityOf, before.values(), after.values(), false);
            JsonTrees.addObjects(before, this.removed);
            JsonTrees.addObjects(after, this.added);
        }
        else if (before.isObject() && after.isObject() && (areEqual(before, after) || isSame(before, after, keyed))) {
            this.matches.put(after, new Match(before, after, keyed));
            Collections.addAll(this.matched, before, after);
            namesOf(before, after).forEach((name) -> match(before.path(name), after.path(name), isMap(before)));
        }
        else {
            JsonTrees.addObjects(List.of(before), this.removed);
            JsonTrees.addObjects(List.of(after), this.added);
            identifyMaps(before, after);
        }
    }

    private boolean isSame(JsonNode before, JsonNode after, boolean keyed) {
        List<String> own = namesOf(before, after).filter((name) -> this.trees.isField(before, name)).toList();
        // Unrelated objects often leave the same optional field unset.
        List<String> set = own.stream().filter(before::hasNonNull).toList();
        List<String> compared = (set.size() > 1) ? set : own;
        boolean same = idOf(before).isPresent() ? idOf(before).equals(idOf(after))
                : keyed || compared.size() < 2 || !differences(before, after).containsAll(compared);
        return (same || before == this.known) && !this.displaced.contains(before) && !this.ambiguous.contains(before)
                && this.trees.classOf(before) == this.trees.classOf(after);
    }

    private void identifyMaps(JsonNode before, JsonNode after) {
        if (isMap(before) && isMap(after)) {
            this.mapIds.put(after, this.mapIds.computeIfAbsent(before, (_) -> new Object()));
        }
        before.forEachEntry((name, inner) -> identifyMaps(inner, after.path(name)));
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
                    && Stream.concat(sources.stream(), targets.stream()).noneMatch(this.ambiguous::contains)
                    && sources.stream().map(this::valuesWithin).distinct().count() == 1) {
                for (int i = 0; i < Math.min(sources.size(), targets.size()); i++) {
                    match(sources.get(i), targets.get(i), false);
                }
            }
        });
    }

    /** A move to the place of a similar object looks like a change at first. */
    private void findHiddenMoves() {
        List<Match> changed = this.matches.values()
            .stream()
            .filter((one) -> one.before() != this.known && !isMap(one.before()) && idOf(one.before()).isEmpty()
                    && !areEqual(one.before(), one.after()))
            .toList();
        Set<Integer> departed = unmatched(this.removed).map(this.trees::contentOf).collect(Collectors.toSet());
        Set<Integer> arrived = unmatched(this.added).map(this.trees::contentOf).collect(Collectors.toSet());
        Set<Integer> results = changed.stream()
            .map(Match::after)
            .map(this.trees::contentOf)
            .collect(Collectors.toSet());
        Map<Integer, Set<Object>> origins = Stream.concat(unmatched(this.removed), changed.stream().map(Match::before))
            .collect(Collectors.groupingBy(this.trees::contentOf,
                    Collectors.mapping(this::valuesWithin, Collectors.toSet())));
        for (Match one : changed) {
            int before = this.trees.contentOf(one.before());
            int after = this.trees.contentOf(one.after());
            boolean exchanged = origins.containsKey(after) && (arrived.contains(before) || results.contains(before));
            // A difference in one field proves no move: a transfer can swap two balances.
            if ((exchanged || !one.keyed() && departed.contains(after))
                    && differences(one.before(), one.after()).size() > 1) {
                this.displaced.add(one.before());
                this.exchangedValues.addAll(one.keyed() ? List.of(one.before(), one.after()) : List.of());
            }
            else if (!one.keyed() && (arrived.contains(before) || !Set.<Object>of(valuesWithin(one.before()))
                .containsAll(origins.getOrDefault(after, Set.of())))) {
                Collections.addAll(this.ambiguous, one.before(), one.after());
            }
        }
    }

    private Stream<JsonNode> unmatched(Collection<JsonNode> parts) {
        return List.copyOf(parts).stream().filter((part) -> !this.matched.contains(part));
    }

    private List<String> differences(JsonNode one, JsonNode other) {
        return namesOf(one, other).filter((name) -> !areEqual(one.path(name), other.path(name))).toList();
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

    /** Return the class and the ID, or a value that equals no other. */
    private Object identityOf(JsonNode part) {
        return idOf(part).isPresent() ? List.of(this.trees.classOf(part), idOf(part))
                : this.mapIds.getOrDefault(part, new Object());
    }

    private boolean isMap(JsonNode part) {
        return this.trees.classOf(part) == Map.class;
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

    /** Two forms of an object, which is {@code keyed} if it is the value of a map. */
    private record Match(JsonNode before, JsonNode after, boolean keyed) {
    }

}
