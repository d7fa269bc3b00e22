package io.processhub.internal.protocol;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.DistributionStrategy;
import io.processhub.Json;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.distribution.ConsistentHashing;
import io.processhub.internal.distribution.TextHash;
import org.jspecify.annotations.Nullable;

/**
 * Divides the IDs of each entity type into 1,024 <em>ranges</em> by their hash, and gives
 * all entities of a range the same owner. A range is a child of its own, and only its
 * holder knows which of its entities are active. The keys of the ranges are part of the
 * protocol.
 *
 * @param ring selects the owners of ranges and of ordinary children
 */
public record EntityRanges(ConsistentHashing ring) implements DistributionStrategy {

    /** How many epochs after its own the claim on a range reserves for its entities. */
    public static final int EPOCHS = 1 << 14;

    /** No entity has this prefix, because a type name is never empty. */
    public static final String PREFIX = EntityKeys.PREFIX + "/";

    /** Precedes the entity type in the type of a range. */
    private static final String TYPE_PREFIX = "@range/";

    private static final int BITS = 10;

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

    /**
     * Return the record that determines where a child runs: its own, or that of its
     * range.
     * @param usesRanges see {@link EffectiveSettings#usesRanges()}
     */
    public static @Nullable ChildRecord recordOf(ChildKey key, Function<ChildKey, @Nullable ChildRecord> view,
            boolean usesRanges) {
        ChildRecord own = view.apply(key);
        return (usesRanges && EntityKeys.isEntity(key) && (own == null || own.isRemoved())) ? view.apply(of(key)) : own;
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

    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies) {
        if (specs.stream().noneMatch((spec) -> EntityKeys.isEntity(spec.key()))) {
            return this.ring.owners(specs, members, copies);
        }
        Map<ChildKey, ChildSpec> placed = new LinkedHashMap<>();
        specs.forEach((spec) -> placed.put(spec.key(),
                EntityKeys.isEntity(spec.key()) ? ChildSpec.of(of(spec.key()).value(), spec.type(), Json.NULL) : spec));
        Map<ChildKey, List<Member>> selected = this.ring.owners(placed.values(), members, copies);
        Map<ChildKey, List<Member>> owners = new LinkedHashMap<>();
        placed.forEach((key, spec) -> owners.put(key, selected.getOrDefault(spec.key(), List.of())));
        return owners;
    }

    @Override
    public Map<MemberId, Double> shares(List<Member> members) {
        return this.ring.shares(members);
    }

}
