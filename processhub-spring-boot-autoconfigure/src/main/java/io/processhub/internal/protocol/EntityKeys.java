package io.processhub.internal.protocol;

import java.time.Duration;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.RestartPolicy;

/**
 * Maps entities to children. An active entity is an ordinary child with the ID
 * {@code @entity/type/id}, and passivation is that child's completion. The prefix lets
 * every node recognize the record, even a node that does not have the entity's class.
 */
public final class EntityKeys {

    public static final String PREFIX = "@entity/";

    /** All activations use this start ID for their state, so that they inherit it. */
    public static final long START_ID = 0;

    /**
     * How long a view retains the tombstone of an entity. It only has to outlast updates
     * in flight, because reviving an entity is harmless: it is passivated again.
     */
    public static final Duration TOMBSTONE_RETENTION = Duration.ofSeconds(5);

    private static final RestartPolicy RESTART = RestartPolicy.DEFAULT.withMode(RestartPolicy.Mode.TRANSIENT);

    private EntityKeys() {
    }

    /**
     * Return the child ID of an entity.
     * @throws IllegalArgumentException if the ID is blank or too long
     */
    public static ChildKey of(String type, String id) {
        String prefix = PREFIX + type + "/";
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

    /** Return the spec that activates an entity. */
    public static ChildSpec spec(ChildKey key) {
        return ChildSpec.of(key.value(), type(key), Json.NULL).restart(RESTART);
    }

}
