package io.processhub.internal.core.key;

import java.util.List;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.internal.core.distribution.TextHash;
import io.processhub.internal.core.protocol.DurableRecords;

/**
 * Divides the IDs of each entity type into 1,024 <em>ranges</em> by their hash, and gives
 * all entities of a range the same owner. A range is a child of its own, and only its
 * holder knows which of its entities are active. The keys of the ranges are part of the
 * protocol.
 */
public final class EntityRanges {

    /** How many epochs after its own the claim on a range reserves for its entities. */
    public static final int EPOCHS = 1 << 14;

    /** No entity has this prefix, because a type name is never empty. */
    public static final String PREFIX = EntityKeys.PREFIX + "/";

    /** Precedes the entity type in the type of a range. */
    private static final String TYPE_PREFIX = "@range/";

    private static final int BITS = 10;

    private EntityRanges() {
    }

    /** Return the key of an entity's range. */
    public static ChildKey of(ChildKey entity) {
        return key(EntityKeys.type(entity), number(entity));
    }

    /** Return the spec that starts the range of an entity. */
    public static ChildSpec spec(ChildKey entity) {
        return spec(EntityKeys.type(entity), of(entity));
    }

    /** Return the spec that starts a range of an entity type. */
    public static ChildSpec spec(String type, ChildKey range) {
        return DurableRecords
            .marked(ChildSpec.of(range.value(), TYPE_PREFIX + type, Json.NULL).restart(EntityKeys.RESTART), false);
    }

    /** Return the keys of all ranges of an entity type. */
    public static List<ChildKey> allOf(String type) {
        return IntStream.range(0, 1 << BITS).mapToObj((number) -> key(type, number)).toList();
    }

    /** Return the type of a range's entities. */
    public static String entityType(ChildSpec range) {
        return range.type().substring(TYPE_PREFIX.length());
    }

    /** Return the key of the record that says where a child or an entity runs. */
    public static ChildKey claimedAs(ChildKey key) {
        return EntityKeys.isEntity(key) ? of(key) : key;
    }

    private static int number(ChildKey entity) {
        return (int) (TextHash.spread(entity.value().hashCode()) >>> (Long.SIZE - BITS));
    }

    private static ChildKey key(String type, int number) {
        return ChildKey.of(PREFIX + type.hashCode() + "/" + number);
    }

    public static boolean isRange(ChildKey key) {
        return key.value().startsWith(PREFIX);
    }

}
