package io.processhub.internal.storage.state;

import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;

import io.processhub.ChildKey;
import io.processhub.internal.support.json.ValueJson;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the values of the small immutable states that were written last, so that the
 * next call need not deserialize them. Its size is fixed, so an idle entity pays nothing.
 * Thread-safe.
 */
final class RecentValues {

    private static final int SLOTS = 4096;

    private static final int MAX_BYTES = 256;

    private final AtomicReferenceArray<@Nullable Entry> entries = new AtomicReferenceArray<>(SLOTS);

    private record Entry(byte[] bytes, Type type, Object value) {
    }

    private static int slot(ChildKey key) {
        return Math.floorMod(key.hashCode(), SLOTS);
    }

    /** Record what some bytes were deserialized to. */
    void put(ChildKey key, byte[] bytes, Type type, Object value) {
        if (bytes.length <= MAX_BYTES && ValueJson.PLAIN.areShared(value)) {
            this.entries.set(slot(key), new Entry(bytes, type, value));
        }
    }

    @Nullable Object get(ChildKey key, byte[] bytes, Type type) {
        Entry entry = this.entries.get(slot(key));
        return (entry != null && entry.type().equals(type) && Arrays.equals(entry.bytes(), bytes)) ? entry.value()
                : null;
    }

}
