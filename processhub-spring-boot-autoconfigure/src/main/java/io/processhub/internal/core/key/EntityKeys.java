package io.processhub.internal.core.key;

import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.Placement;
import io.processhub.RestartPolicy;

/**
 * Maps entities to children. An entity has the child ID {@code @entity/type/id}. It runs
 * within its {@linkplain EntityRanges range}, and has no record in the registry.
 */
public final class EntityKeys {

    public static final String PREFIX = "@entity/";

    /**
     * The start ID under which the state of every entity is stored. It is constant so
     * that each activation inherits the state of the previous one.
     */
    public static final long START_ID = 0;

    static final RestartPolicy RESTART = RestartPolicy.DEFAULT.withMode(RestartPolicy.Mode.TRANSIENT);

    private EntityKeys() {
    }

    /**
     * Return the child ID of an entity.
     * @throws IllegalArgumentException if the ID is blank or too long
     */
    public static ChildKey of(String type, String id) {
        String prefix = prefixOf(type);
        int limit = ChildKey.MAX_LENGTH - prefix.length();
        if (id == null || id.isBlank() || id.length() > limit) {
            throw new IllegalArgumentException(
                    "entity id: " + ((id == null) ? "null" : id.isBlank() ? "blank" : id.length() + " characters")
                            + " (expected: 1 to " + limit + " characters)");
        }
        return ChildKey.of(prefix + id);
    }

    public static boolean isEntity(ChildKey key) {
        return key.value().startsWith(PREFIX) && key.value().indexOf('/', PREFIX.length()) > PREFIX.length();
    }

    public static String type(ChildKey key) {
        return key.value().substring(PREFIX.length(), key.value().indexOf('/', PREFIX.length()));
    }

    /** Return the beginning of the child IDs of a type's entities. */
    public static String prefixOf(String type) {
        return PREFIX + type + "/";
    }

    /** Return the ID by which callers address an entity. */
    public static String id(ChildKey key) {
        return key.value().substring(prefixOf(type(key)).length());
    }

    /** Return the spec that activates an entity. */
    public static ChildSpec spec(ChildKey key) {
        return new ChildSpec(key, type(key).intern(), Json.NULL, Set.of(), Map.of(), RESTART,
                ChildSpec.DEFAULT_SHUTDOWN, Placement.ANYWHERE);
    }

}
