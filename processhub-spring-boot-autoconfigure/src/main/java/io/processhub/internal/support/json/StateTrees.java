package io.processhub.internal.support.json;

import java.lang.reflect.Type;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonPointer;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.JsonNode;

/** Writes states as trees, and records the classes, which their JSON does not show. */
final class StateTrees {

    private final IdentityHashMap<JsonNode, Class<?>> classes = new IdentityHashMap<>();

    private final IdentityHashMap<JsonNode, Integer> contents = new IdentityHashMap<>();

    private final Map<Object, Integer> numbers = new HashMap<>();

    private final ValueJson json;

    StateTrees(ValueJson json) {
        this.json = json;
    }

    /** A state in both forms. */
    record Written(byte[] bytes, JsonNode tree) {
    }

    Written write(Object state, Type type) {
        Map<JsonPointer, Class<?>> written = new HashMap<>();
        byte[] bytes = this.json.bytes(state, type, (generator) -> new JsonGeneratorDelegate(generator) {

            @Override
            public JsonGenerator writeStartObject(@Nullable Object value) {
                super.writeStartObject(value);
                return started((value == null) ? Object.class : (value instanceof Map) ? Map.class : value.getClass());
            }

            @Override
            public JsonGenerator writeStartArray(@Nullable Object value, int size) {
                super.writeStartArray(value, size);
                return (value instanceof Set) ? started(Set.class) : this;
            }

            private JsonGenerator started(Class<?> source) {
                written.put(streamWriteContext().pathAsPointer(), source);
                return this;
            }

        });
        byte[] stamped = StateVersions.of(type).stamp(bytes);
        JsonNode tree = this.json.exactTree(stamped);
        written.forEach((path, source) -> this.classes.put(tree.at(path), source));
        return new Written(stamped, tree);
    }

    Class<?> classOf(JsonNode node) {
        return this.classes.getOrDefault(node, Object.class);
    }

    /** Return whether an object has an ID, as opposed to such a map key or type ID. */
    boolean hasId(JsonNode object) {
        return object.hasNonNull("id") && classOf(object) != Map.class
                && this.json.check().writes(classOf(object), "id");
    }

    /** Return a number that only equal values share, whatever the order of their sets. */
    int contentOf(JsonNode node) {
        if (!node.isContainer()) {
            return numberOf(node);
        }
        Integer content = this.contents.get(node);
        if (content == null) {
            content = numberOf(new Content(classOf(node), partsOf(node)));
            this.contents.put(node, content);
        }
        return content;
    }

    /** Return a number for each element, or for each field together with its name. */
    private LongBuffer partsOf(JsonNode container) {
        LongBuffer parts = LongBuffer.allocate(container.size());
        if (container.isArray()) {
            container.forEach((element) -> parts.put(contentOf(element)));
        }
        else {
            container
                .forEachEntry((name, value) -> parts.put((long) numberOf(name) << Integer.SIZE | contentOf(value)));
        }
        if (container.isObject() || classOf(container) == Set.class) {
            Arrays.sort(parts.array());
        }
        return parts.flip();
    }

    private int numberOf(Object key) {
        return this.numbers.computeIfAbsent(key, (_) -> this.numbers.size() + 1);
    }

    private record Content(Class<?> source, LongBuffer parts) {
    }

}
