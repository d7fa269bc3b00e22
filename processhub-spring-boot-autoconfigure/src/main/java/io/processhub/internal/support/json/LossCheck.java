package io.processhub.internal.support.json;

import java.io.OutputStream;
import java.util.ConcurrentModificationException;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;

import io.processhub.internal.ClassCache;
import io.processhub.internal.support.json.ValueComparison.Difference;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

/**
 * Finds the data that a value loses when it is written as JSON, and that JSON loses when
 * it is read.
 */
final class LossCheck {

    /** How often a difference must be seen, because another thread may undo a change. */
    private static final int COMPARISONS = 5;

    private final JsonMapper mapper;

    private final JsonMapper stored;

    private final ClassValue<ValueLayout> layouts;

    private final ClassValue<ValueLayout> storedLayouts;

    /**
     * Collects the properties that a read has skipped, with their classes.
     */
    static final class Unread {

        private final Set<Map.Entry<Class<?>, String>> properties;

        private final Set<String> nulls;

        /**
         * Create an instance.
         * @param nulls the names of those whose value is null, which is no loss of data
         */
        Unread(Set<Map.Entry<Class<?>, String>> properties, Set<String> nulls) {
            this.properties = properties;
            this.nulls = nulls;
        }

        Set<Map.Entry<Class<?>, String>> properties() {
            return this.properties;
        }

        Set<String> nulls() {
            return this.nulls;
        }

    }

    LossCheck(JsonMapper mapper, JsonMapper stored) {
        this.mapper = mapper;
        this.stored = stored;
        this.layouts = layouts(mapper);
        this.storedLayouts = layouts(stored);
    }

    private static ClassValue<ValueLayout> layouts(JsonMapper mapper) {
        return new ClassCache<>((type) -> ValueLayout.of(type, mapper._serializationContext()));
    }

    /** Return whether a class has a property, which may be computed. */
    boolean writes(Class<?> type, String property) {
        return this.layouts.get(type).written().contains(property);
    }

    /**
     * Return the first field of a value that its JSON does not preserve. A value that
     * another thread is modifying cannot be compared, so it only has to be readable.
     * @param call see {@link ValueComparison#ValueComparison}
     */
    <T> @Nullable Difference findLoss(Object value, T json, Function<Object, T> writer, Function<T, Object> reader,
            ValueComparison.@Nullable Call call) {
        Object copy = reader.apply(json);
        try {
            for (int attempt = 1;; attempt++) {
                Difference difference = new ValueComparison(this.storedLayouts, call).compare(value, copy, Set.of());
                if (difference == null) {
                    return null;
                }
                T current = writer.apply(value);
                // Different JSON is not sufficient: a computed property may depend on the
                // time.
                if (!Objects.deepEquals(json, current) && new ValueComparison(this.storedLayouts, null).compare(copy,
                        reader.apply(current), Set.of()) != null) {
                    return null;
                }
                if (attempt == COMPARISONS) {
                    return difference;
                }
                fillCaches(value);
                fillCaches(copy);
            }
        }
        catch (ConcurrentModificationException | JacksonException ex) {
            return null;
        }
    }

    /** Call all getters, so that a value and its copy have cached the same results. */
    private void fillCaches(Object value) {
        try {
            this.mapper.writeValue(OutputStream.nullOutputStream(), value);
        }
        catch (JacksonException ex) {
            // A getter may need the field that was lost, which the comparison reports.
        }
    }

    /**
     * Read a value, and reject a property that seems renamed.
     * @param required whether to reject any other dropped property, given its class and
     * name
     */
    @Nullable Object read(Function<ObjectReader, @Nullable Object> source, JavaType type, Supplier<JsonNode> json,
            BiPredicate<Class<?>, String> required) {
        return read(source, type, json, (owner, name) -> {
            if (seemsRenamed(json.get(), owner, name) || required.test(owner, name)) {
                throw DatabindException.from((JsonParser) null, owner.getName() + " has no field '" + name
                        + "'. Use a class that has the field, add @JsonAlias if it was renamed, or discard it with @JsonIgnoreProperties(\""
                        + name + "\")");
            }
        }, new LinkedHashSet<>());
    }

    /** Return whether {@code ignoreUnknown} applies to a dropped property. */
    boolean isIgnored(JsonNode json, JavaType type, Class<?> owner, String name) {
        Unread unread = new Unread(new LinkedHashSet<>(), new LinkedHashSet<>());
        this.mapper.readerFor(type).withAttribute(LossCheck.class, unread).readValue(json);
        return !unread.properties().contains(Map.entry(owner, name));
    }

    /** Read a value, and report the properties that are dropped. */
    @Nullable Object read(Function<ObjectReader, @Nullable Object> source, JavaType type, Supplier<JsonNode> json,
            BiConsumer<Class<?>, String> dropped, Set<String> nulls) {
        Unread unread = new Unread(new LinkedHashSet<>(), nulls);
        Object value = source.apply(this.stored.readerFor(type).withAttribute(LossCheck.class, unread));
        for (Map.Entry<Class<?>, String> property : unread.properties()) {
            if (!isRecomputed(value, json, property.getKey(), property.getValue())) {
                dropped.accept(property.getKey(), property.getValue());
            }
        }
        return value;
    }

    /**
     * A getter may also be all that remains of a renamed field. It then returns another
     * value.
     */
    private boolean isRecomputed(@Nullable Object value, Supplier<JsonNode> json, Class<?> owner, String name) {
        return writes(owner, name) && (!seemsRenamed(json.get(), owner, name) || json.get()
            .findValues(name)
            .containsAll(this.mapper.readTree(this.mapper.writeValueAsString(value)).findValues(name)));
    }

    /**
     * Return whether the objects that have a property lack one of their class's fields.
     */
    boolean seemsRenamed(JsonNode json, Class<?> owner, String name) {
        return json.findParents(name)
            .stream()
            .noneMatch((object) -> this.storedLayouts.get(owner).written().stream().allMatch(object::has));
    }

}
