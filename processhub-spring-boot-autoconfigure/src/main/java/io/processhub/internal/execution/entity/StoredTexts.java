package io.processhub.internal.execution.entity;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

import io.processhub.ChildKey;
import io.processhub.internal.cluster.transport.SharedTexts;
import io.processhub.internal.storage.store.ConditionalEntityStore;
import io.processhub.internal.storage.store.ConditionalEntityStore.Write;
import io.processhub.runtime.EntityStore.Entry;
import org.jspecify.annotations.Nullable;

/**
 * Shared texts that survive a restart of all members. Each is a row of the entity table
 * whose key belongs to no child.
 */
final class StoredTexts implements SharedTexts {

    private final ConditionalEntityStore store;

    StoredTexts(ConditionalEntityStore store) {
        this.store = store;
    }

    @Override
    public @Nullable String get(String key) {
        return textOf(read(rowOf(key)));
    }

    @Override
    public boolean replace(String key, @Nullable String expected, String next) {
        ChildKey row = rowOf(key);
        Entry before = read(row);
        if (!Objects.equals(textOf(before), expected)) {
            return false;
        }
        if (before == null && next.isEmpty()) {
            return true;
        }
        long version = (before != null) ? before.version() + 1 : 1;
        Entry after = next.isEmpty() ? null : new Entry(1, version, next.getBytes(StandardCharsets.UTF_8), null);
        return this.store.write(List.of(Write.between(row, before, after))).contains(row);
    }

    private @Nullable Entry read(ChildKey row) {
        return this.store.read(List.of(row)).get(row);
    }

    private static ChildKey rowOf(String key) {
        return ChildKey.of("@" + key);
    }

    private static @Nullable String textOf(@Nullable Entry entry) {
        byte[] content = (entry != null) ? entry.content() : null;
        return (content != null) ? new String(content, StandardCharsets.UTF_8) : null;
    }

}
