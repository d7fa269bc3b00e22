package io.processhub.internal.storage.store;

import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.runtime.EntityStore;

/**
 * Names the entities that have idempotency keys, but whose empty rows have been removed.
 * Keys are stored under a hash of the ID, so an erasure could not find them by a prefix
 * otherwise. Each name is a row of the entity table, outside the range that lists read.
 */
public final class KeyOwners {

    /** Replaces {@link EntityKeys#PREFIX}, and must not be longer. */
    public static final String PREFIX = "@keys/";

    private KeyOwners() {
    }

    public static ChildKey rowOf(ChildKey entity) {
        return ChildKey.of(PREFIX + entity.value().substring(EntityKeys.PREFIX.length()));
    }

    /** Return the entity that a row names, or whose own row it is. */
    public static ChildKey entityOf(ChildKey row) {
        return row.value().startsWith(PREFIX) ? ChildKey.of(EntityKeys.PREFIX + row.value().substring(PREFIX.length()))
                : row;
    }

    /**
     * Return the commits that name entities. A new epoch makes a concurrent purge skip
     * the row.
     */
    static List<TransactionalStore.Commit> register(ConditionalEntityStore store, Set<ChildKey> entities) {
        List<ChildKey> rows = entities.stream().map(KeyOwners::rowOf).toList();
        Map<ChildKey, EntityStore.Entry> stored = store.readVersions(rows);
        return rows.stream().map((row) -> {
            EntityStore.Entry before = stored.get(row);
            EntityStore.Entry after = new EntityStore.Entry((before != null) ? before.epoch() + 1 : 1, 0, null, null);
            return new TransactionalStore.Commit(null, ConditionalEntityStore.Write.between(row, before, after),
                    Attachments.NONE);
        }).toList();
    }

}
