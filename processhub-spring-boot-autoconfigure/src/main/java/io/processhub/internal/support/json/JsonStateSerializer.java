package io.processhub.internal.support.json;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.processhub.StateSerializer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

import org.springframework.util.Assert;
import org.springframework.util.function.ThrowingFunction;

/**
 * Serializes state as JSON. Supports records, {@code java.time} and all other types that
 * Jackson supports. Unknown properties are ignored, because the state may come from
 * another version of the application.
 */
public final class JsonStateSerializer implements StateSerializer {

    private static final int MAX_PATH_LENGTH = 20;

    private final ValueJson json;

    private final DiscardedFields discarded;

    public JsonStateSerializer(ValueJson json) {
        this(json, DiscardedFields.NONE);
    }

    public JsonStateSerializer(ValueJson json, DiscardedFields discarded) {
        this.json = json;
        this.discarded = discarded;
    }

    public DiscardedFields discarded() {
        return this.discarded;
    }

    /**
     * Introspect the type in advance, which takes Jackson a few tenths of a second on
     * first use.
     */
    @Override
    public void prepare(Type type) {
        this.json.prepare(type);
    }

    @Override
    public byte[] serialize(Object state) {
        return serialize(state, Object.class);
    }

    @Override
    public byte[] serialize(Object state, Type type) {
        return StateVersions.of(type).stamp(this.json.bytes(state, type));
    }

    @Override
    public Object deserialize(byte[] bytes, Type type) throws IOException {
        return required(this.json.read(StateVersions.of(type).migrate(bytes, this.json), type), type);
    }

    /**
     * Deserialize a state, and report the stored fields that its classes do not have,
     * unless they are discarded.
     * @param exact whether to reject a fraction for an integer type
     */
    public Reading read(byte[] bytes, Type type, boolean exact) throws IOException {
        Map<Class<?>, Set<String>> unknown = new LinkedHashMap<>();
        Set<String> nulls = new HashSet<>();
        Object state = this.json.read(StateVersions.of(type).migrate(bytes, this.json), type, exact, (owner, name) -> {
            if (!this.discarded.contains(owner, name)) {
                unknown.computeIfAbsent(owner, (_) -> new TreeSet<>()).add(name);
            }
        }, nulls);
        return new Reading(required(state, type), unknown, nulls);
    }

    /**
     * Return the next state with the stored fields that its classes do not have.
     * @param reading the result of reading the stored state
     * @throws UnknownFieldsException if the value of such a field cannot be kept
     */
    public byte[] keepUnknownFields(byte[] stored, Reading reading, byte[] next, Type type) throws IOException {
        if (reading.isComplete()) {
            return next;
        }
        try {
            StateTrees trees = new StateTrees(this.json);
            UnknownFields fields = findUnknown(this.json.exactTree(stored), trees.write(reading.state(), type).tree(),
                    reading, type, trees);
            JsonNode merged = trees.write(deserialize(next, type), type).tree();
            fields.copyTo(merged);
            byte[] bytes = this.json.bytes(merged, JsonNode.class);
            requireReadable(bytes, merged, reading, next, type);
            return bytes;
        }
        catch (IllegalStateException ex) {
            if (reading.unknown().isEmpty()) {
                return next;
            }
            // A builder can make the class that reads differ from the one that writes.
            throw (ex instanceof UnknownFieldsException some
                    && DiscardedFields.namesOf(reading.unknown()).containsAll(some.fields())) ? some
                            : new UnknownFieldsException(String.valueOf(ex.getMessage()), reading.unknown());
        }
    }

    private UnknownFields findUnknown(JsonNode stored, JsonNode known, Reading reading, Type type, StateTrees trees) {
        Assert.state(StateVersions.of(type).isCurrent(stored), "it has another @StateVersion");
        Set<String> names = new HashSet<>(reading.nulls());
        reading.unknown().forEach((owner, own) -> {
            own.forEach((name) -> Assert.state(!this.json.check().seemsRenamed(stored, owner, name),
                    () -> "state" + Objects.toString(JsonTrees.findPath(stored, (node) -> node.has(name)), "")
                            + " also lacks a field, so one may have been renamed"));
            names.addAll(own);
        });
        return new UnknownFields(stored, known, names, this.discarded, trees);
    }

    /** Verify that the next read accepts a merged state, and finds the same fields. */
    private void requireReadable(byte[] bytes, JsonNode merged, Reading before, byte[] next, Type type)
            throws IOException {
        Reading after = read(bytes, type, true);
        StateTrees trees = new StateTrees(this.json);
        StateTrees.Written known = trees.write(after.state(), type);
        // A name that is unknown to one class may be an alias in another.
        Assert.state(Arrays.equals(next, known.bytes()) || JsonTrees.agree(this.json.exactTree(next), known.tree()),
                "they would change a field that this release has");
        after.unknown()
            .forEach((owner, names) -> Assert.state(before.unknown().getOrDefault(owner, Set.of()).containsAll(names),
                    () -> "they would move to another class, " + owner.getName()));
        try {
            if (!after.unknown().isEmpty()) {
                findUnknown(merged, known.tree(), after, type, trees);
            }
        }
        catch (IllegalStateException ex) {
            throw new IllegalStateException(
                    "the new value omits a field or changes its form, so the next read would reject the state: "
                            + ex.getMessage(),
                    ex);
        }
    }

    /**
     * Describe the first field of a state that its bytes do not preserve, if there is
     * one.
     * @param copy what the bytes were deserialized to
     */
    public @Nullable String findLoss(Object state, byte[] bytes, Object copy, Type type) {
        ValueComparison.Difference loss = this.json.check()
            .findLoss(state, bytes, (value) -> serialize(value, type),
                    ThrowingFunction.of((written) -> (written == bytes) ? copy : deserialize(written, type)), null);
        return (loss != null) ? "state" + loss.path() + " " + loss.problem() : null;
    }

    /**
     * Return the field at which Jackson failed as a prefix for a message, if it is known.
     */
    public static String location(Throwable failure) {
        if (!(failure instanceof JacksonException jackson) || jackson.getPath().isEmpty()) {
            return "";
        }
        return jackson.getPath()
            .stream()
            .limit(MAX_PATH_LENGTH)
            .map((step) -> (step.getPropertyName() != null) ? "." + step.getPropertyName()
                    : "[" + step.getIndex() + "]")
            .collect(Collectors.joining("", "state", ": "));
    }

    private static Object required(@Nullable Object state, Type type) throws IOException {
        if (state == null) {
            throw new IOException("The stored JSON is null instead of an instance of " + type.getTypeName());
        }
        return state;
    }

    /**
     * A state, and the stored fields that its classes do not have.
     *
     * @param unknown the fields that have a value, by class
     * @param nulls the fields that are null, which differs from a missing field if that
     * has a default value
     */
    public record Reading(Object state, Map<Class<?>, Set<String>> unknown, Set<String> nulls) {

        public boolean isComplete() {
            return this.unknown.isEmpty() && this.nulls.isEmpty();
        }

    }

}
