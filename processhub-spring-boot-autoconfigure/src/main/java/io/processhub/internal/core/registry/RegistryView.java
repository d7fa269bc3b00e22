package io.processhub.internal.core.registry;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.internal.Hub;
import io.processhub.internal.core.distribution.TextHash;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.metadata.Pauses;
import org.jspecify.annotations.Nullable;

/**
 * A member's full copy of the registry, indexed by tags and metadata. Only the hub's
 * event loop writes to it. Any thread may read, and always sees complete records.
 */
public final class RegistryView implements Hub.Registry {

    public static final int BUCKETS = 256;

    private static final Comparator<ChildRecord> BY_KEY = Comparator.comparing(ChildRecord::key);

    private final ConcurrentHashMap<ChildKey, ChildRecord> rows = new ConcurrentHashMap<>();

    private final ConcurrentHashMap<String, Set<ChildKey>> byTag = new ConcurrentHashMap<>();

    private final ConcurrentHashMap<Map.Entry<String, String>, Set<ChildKey>> byMetadata = new ConcurrentHashMap<>();

    private final long[] digest = new long[BUCKETS];

    private volatile int live;

    private long changes;

    private volatile boolean seenEntities;

    private volatile Consumer<ChildKey> keyListener = (_) -> {
    };

    /**
     * Set the one listener that the event loop calls after it has added or evicted a
     * record.
     */
    public void onAddedOrEvicted(Consumer<ChildKey> listener) {
        this.keyListener = listener;
    }

    /**
     * Return a child's record, even if the child has been stopped, or {@code null} if
     * there is none.
     */
    public @Nullable ChildRecord get(ChildKey key) {
        return this.rows.get(key);
    }

    /** Return a member's claim on a child, even if that child has been stopped. */
    public @Nullable Claim claimOf(ChildKey key, MemberId member) {
        ChildRecord row = get(key);
        return (row != null) ? row.claimOf(member) : null;
    }

    @Override
    public void forEach(Consumer<ChildRecord> consumer) {
        this.rows.values().forEach(consumer);
    }

    /**
     * Return an iterator that tolerates changes. It may return a record that has just
     * been replaced.
     */
    public Iterator<ChildRecord> iterator() {
        return this.rows.values().iterator();
    }

    /** Store a record if it is newer than the current one, and return whether it was. */
    public boolean apply(ChildRecord newer) {
        ChildRecord old = this.rows.get(newer.key());
        if (old != null && !newer.isNewerThan(old)) {
            return false;
        }
        ChildRecord row = (old == null) ? newer : sharingSpec(newer.withLaterSpecOf(old), old.spec());
        this.rows.put(row.key(), row);
        account(row.key(), old, row);
        return true;
    }

    /**
     * Overwrite or remove a record, whatever its version. This is for a view that mirrors
     * another one.
     */
    public void mirror(ChildKey key, @Nullable ChildRecord row) {
        account(key, (row != null) ? this.rows.put(key, row) : evict(key), row);
    }

    /**
     * Reuse the known spec if it is unchanged. The map's key and a running child keep
     * referring to it, so a deserialized copy would double its memory.
     */
    private static ChildRecord sharingSpec(ChildRecord row, ChildSpec known) {
        return (row.spec() == known || !row.spec().equals(known)) ? row : new ChildRecord(known, row.epoch(),
                row.version(), row.claims(), row.startId(), row.removedAt(), row.revision());
    }

    /** Return how often a record has changed. Only the event loop may call this. */
    public long changes() {
        return this.changes;
    }

    /** Return whether this view has ever had the record of a range. */
    public boolean hasSeenEntities() {
        return this.seenEntities;
    }

    public boolean hasTag(String tag) {
        return this.byTag.containsKey(tag);
    }

    /** Return the number of retained records of stopped children. */
    int tombstones() {
        return this.rows.size() - this.live;
    }

    /** Remove the record of a stopped child, and return it. */
    @Nullable ChildRecord evict(ChildKey key) {
        ChildRecord row = this.rows.remove(key);
        this.keyListener.accept(key);
        return row;
    }

    /**
     * Return one hash for each {@linkplain #bucket group of records}, so that members can
     * compare their copies. Children that have completely stopped are excluded.
     */
    public List<Long> digest() {
        return Arrays.stream(this.digest).boxed().toList();
    }

    /**
     * Return an order-independent hash of the records, computed as in {@link #digest()}.
     */
    public static long digest(Iterable<ChildRecord> rows) {
        long digest = 0;
        for (ChildRecord row : rows) {
            digest += fingerprint(row);
        }
        return digest;
    }

    /** Return the records of the given buckets, in no particular order. */
    List<ChildRecord> recordsIn(BitSet buckets) {
        List<ChildRecord> rows = new ArrayList<>();
        if (!buckets.isEmpty()) {
            this.rows.forEach((key, row) -> {
                if (buckets.get(bucket(key))) {
                    rows.add(row);
                }
            });
        }
        return rows;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate")
    private void account(ChildKey key, @Nullable ChildRecord old, @Nullable ChildRecord row) {
        ChildRecord before = (old == null || old.isRemoved()) ? null : old;
        ChildRecord after = (row == null || row.isRemoved()) ? null : row;
        this.changes++;
        if (old == null && row != null) {
            this.keyListener.accept(key);
        }
        this.digest[bucket(key)] += fingerprint(row) - fingerprint(old);
        this.live += ((after == null) ? 0 : 1) - ((before == null) ? 0 : 1);
        this.seenEntities |= after != null && EntityRanges.isRange(key);
        reindex(this.byTag, key, (before == null) ? Set.of() : before.spec().tags(),
                (after == null) ? Set.of() : after.spec().tags());
        reindex(this.byMetadata, key, metadata(before), metadata(after));
    }

    private static Set<Map.Entry<String, String>> metadata(@Nullable ChildRecord row) {
        return (row == null || row.spec().metadata().isEmpty()) ? Set.of()
                : Map.copyOf(row.spec().metadata()).entrySet();
    }

    private static <W> void reindex(ConcurrentHashMap<W, Set<ChildKey>> index, ChildKey key, Set<W> before,
            Set<W> after) {
        if (!before.equals(after)) {
            before.forEach((word) -> index.computeIfPresent(word, (w, keys) -> {
                keys.remove(key);
                return keys.isEmpty() ? null : keys;
            }));
            after.forEach((word) -> index.computeIfAbsent(word, (w) -> ConcurrentHashMap.newKeySet()).add(key));
        }
    }

    /**
     * Return the <em>bucket</em> of a key: the index of one of the {@value #BUCKETS}
     * groups into which records are hashed. The registry map stores the records of
     * adjacent buckets together.
     */
    public static int bucket(ChildKey key) {
        return (key.value().hashCode() * 0x9E3779B9) >>> 24;
    }

    /**
     * Return a hash of the fields that distinguish the versions of a record. The key is
     * not hashed with {@link String#hashCode()}, under which keys such as "Aa" and "BB"
     * collide. Records that were written together may differ only in their keys, and
     * would get the same hash.
     */
    private static long fingerprint(@Nullable ChildRecord row) {
        if (row == null || row.isSettled()) {
            return 0;
        }
        long hash = TextHash.of(row.key().value()) + row.epoch() * 31 + row.version() * 17 + row.removedAt()
                + row.revision() * 13 + (Pauses.isRequested(row) ? 1 : 0);
        for (Claim claim : row.claims()) {
            hash = hash * 31 + claim.member().value().hashCode();
            hash = hash * 31 + claim.epoch();
            hash = hash * 31 + claim.state().ordinal() * 1009L + claim.role().ordinal() * 2003L + claim.incarnation();
            hash = hash * 31 + Objects.hashCode(claim.error()) + claim.condition().name().hashCode();
        }
        return TextHash.spread(hash);
    }

    @Override
    public Optional<ChildRecord> find(ChildKey key) {
        ChildRecord row = this.rows.get(key);
        return (row == null || row.isRemoved()) ? Optional.empty() : Optional.of(row);
    }

    @Override
    public List<ChildRecord> list(@Nullable MemberId member, String after, int limit) {
        // The event loop calls this, and must not sort the records of other members.
        return sorted(this.rows.values()
            .stream()
            .filter((row) -> (member == null || row.claimOf(member) != null) && row.key().value().compareTo(after) > 0))
            .limit(Math.max(0, limit))
            .toList();
    }

    @Override
    public List<ChildRecord> withTag(String tag) {
        return indexed(this.byTag.getOrDefault(tag, Set.of()), (spec) -> spec.tags().contains(tag));
    }

    @Override
    public List<ChildRecord> withMetadata(String name, String value) {
        return indexed(this.byMetadata.getOrDefault(Map.entry(name, value), Set.of()),
                (spec) -> value.equals(spec.metadata().get(name)));
    }

    private List<ChildRecord> indexed(Collection<ChildKey> keys, Predicate<ChildSpec> condition) {
        return sorted(keys.stream().map(this::get).filter((row) -> row != null && condition.test(row.spec()))).toList();
    }

    private static Stream<ChildRecord> sorted(Stream<ChildRecord> rows) {
        return rows.filter((row) -> !row.isRemoved()).sorted(BY_KEY);
    }

    @Override
    public int size() {
        return this.live;
    }

}
