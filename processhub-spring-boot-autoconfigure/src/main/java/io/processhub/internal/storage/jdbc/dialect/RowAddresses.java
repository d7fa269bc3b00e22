package io.processhub.internal.storage.jdbc.dialect;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

import io.processhub.ChildKey;
import io.processhub.internal.support.size.Size;
import org.jspecify.annotations.Nullable;

/**
 * Remembers where PostgreSQL has stored the latest version of each entity's row. Behind a
 * long snapshot, a lookup by key visits all earlier versions, so each write of a busy
 * entity would be slower than the last. An address is only a hint, which the statement
 * verifies. Thread-safe.
 */
public final class RowAddresses {

    private static final Size MAX_ROWS = Size.of("RowAddresses.MAX_ROWS", 100_000);

    private final BooleanSupplier longSnapshot;

    private final Map<ChildKey, String> addresses = new ConcurrentHashMap<>();

    public RowAddresses(BooleanSupplier longSnapshot) {
        this.longSnapshot = longSnapshot;
    }

    /** Return whether writes should use addresses, and otherwise release them. */
    public boolean areUseful() {
        boolean useful = this.longSnapshot.getAsBoolean();
        if (!useful && !this.addresses.isEmpty()) {
            this.addresses.clear();
        }
        return useful;
    }

    @Nullable String of(ChildKey row) {
        return this.addresses.get(row);
    }

    void put(ChildKey row, String address) {
        if (this.addresses.size() > MAX_ROWS.get()) {
            this.addresses.clear();
        }
        this.addresses.put(row, address);
    }

}
