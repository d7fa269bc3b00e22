package io.processhub.internal.support.json;

import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.StateVersion;
import io.processhub.internal.ClassCache;
import io.processhub.internal.Values;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

import org.springframework.beans.BeanUtils;
import org.springframework.core.ResolvableType;

/**
 * Adds the {@link StateVersion} to a state's JSON, and migrates the JSON of other
 * versions.
 */
public final class StateVersions {

    private static final String PROPERTY = "@version";

    private static final ClassValue<StateVersions> KNOWN = new ClassCache<>(
            (type) -> new StateVersions(type, type.getAnnotation(StateVersion.class)));

    private final Class<?> type;

    private final int version;

    private final int readsUpTo;

    private final StateVersion.@Nullable Migration migration;

    private final String prefix;

    private StateVersions(Class<?> type, @Nullable StateVersion declared) {
        this.type = type;
        this.version = (declared != null) ? declared.value() : 1;
        this.readsUpTo = Math.max(this.version, (declared != null) ? declared.readsUpTo() : 0);
        this.migration = (declared != null && declared.migration() != StateVersion.Migration.class)
                ? BeanUtils.instantiateClass(declared.migration()) : null;
        this.prefix = "{\"" + PROPERTY + "\":" + this.version;
        Values.check(this.version >= 1, "@StateVersion of " + type.getName(), this.version, "1 or more");
    }

    public static StateVersions of(Type type) {
        return KNOWN.get((type instanceof Class<?> plain) ? plain : ResolvableType.forType(type).toClass());
    }

    public boolean isDeclared() {
        return this.readsUpTo > 1;
    }

    /** Return whether a stored state has the version of the class. */
    boolean isCurrent(JsonNode stored) {
        return stored.path(PROPERTY).asInt(1) == this.version;
    }

    byte[] stamp(byte[] json) {
        if (this.version == 1) {
            return json;
        }
        String text = new String(json, StandardCharsets.UTF_8);
        if (!text.startsWith("{")) {
            throw new IllegalArgumentException("@StateVersion requires a class that is written as a JSON object");
        }
        return (this.prefix + (text.equals("{}") ? "" : ",") + text.substring(1)).getBytes(StandardCharsets.UTF_8);
    }

    /** Return stored JSON in the version of the class, without the version property. */
    byte[] migrate(byte[] stored, ValueJson json) throws IOException {
        String text = new String(stored, StandardCharsets.UTF_8);
        if (!isDeclared() && (!text.contains(PROPERTY) || json.mayWrite(this.type, PROPERTY))) {
            return stored;
        }
        if (text.startsWith(this.prefix + ",")) {
            return ("{" + text.substring(this.prefix.length() + 1)).getBytes(StandardCharsets.UTF_8);
        }
        JsonNode tree = json.exactTree(stored);
        if (!tree.isObject() || !tree.has(PROPERTY) && this.version == 1) {
            return stored;
        }
        int found = tree.has(PROPERTY) ? tree.get(PROPERTY).intValue() : 1;
        if (found > this.readsUpTo) {
            throw new IOException("The state has version " + found + ", but this member reads only up to version "
                    + this.readsUpTo + " (@StateVersion)");
        }
        Map<String, @Nullable Object> properties = properties(tree);
        properties.remove(PROPERTY);
        if (found != this.version && this.migration != null) {
            this.migration.migrate(found, properties);
        }
        return json.bytes(properties, Object.class);
    }

    private static Map<String, @Nullable Object> properties(JsonNode object) {
        Map<String, @Nullable Object> properties = new LinkedHashMap<>();
        object.forEachEntry((name, node) -> properties.put(name, value(node)));
        return properties;
    }

    private static @Nullable Object value(JsonNode node) {
        return switch (node.getNodeType()) {
            case OBJECT -> properties(node);
            case ARRAY -> {
                List<@Nullable Object> elements = new ArrayList<>();
                node.forEach((element) -> elements.add(value(element)));
                yield elements;
            }
            case NUMBER -> node.isInt() ? Long.valueOf(node.longValue()) : number(node);
            case BOOLEAN -> node.booleanValue();
            case NULL -> null;
            default -> node.asString();
        };
    }

    /** Return a number that is written as it was read, unless a migration replaces it. */
    private static Number number(JsonNode node) {
        if (node.isIntegralNumber()) {
            return node.numberValue();
        }
        String text = node.numberValue().toString();
        Number marked = NumberNotation.readMarked(text);
        return (marked != null) ? marked : new NumberNotation.Literal(text);
    }

}
