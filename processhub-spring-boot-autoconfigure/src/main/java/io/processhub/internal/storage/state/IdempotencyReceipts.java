package io.processhub.internal.storage.state;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

import io.processhub.internal.storage.store.StateEnvelope;
import io.processhub.internal.storage.store.StateEnvelope.Receipt;
import io.processhub.internal.support.size.LazyCollections;
import org.jspecify.annotations.Nullable;

/**
 * The idempotency keys of a running child. The envelope holds the most recent ones. If
 * the store has a table of keys, each is also written there once, and the envelope is its
 * cache. This class performs no I/O and reads no clock. It is not thread-safe.
 */
final class IdempotencyReceipts {

    /** Overwrites a key in the table with one that has expired. */
    private static final Receipt REMOVED = new Receipt(0, 0, null);

    private final StateEnvelope envelope;

    /** How long the table retains a key, or {@code null} if there is no table. */
    private final @Nullable Duration retention;

    private Map<UUID, Receipt> unwritten = Collections.emptyMap();

    /** How many keys have entered the envelope. */
    private long added;

    IdempotencyReceipts(StateEnvelope envelope, @Nullable Duration retention) {
        this.envelope = envelope;
        this.retention = retention;
        this.added = envelope.receipts().size();
        envelope.receipts().forEach((key, receipt) -> write(key, receipt, receipt));
    }

    /** Return a copy for another envelope, with the same unwritten keys. */
    IdempotencyReceipts copy(StateEnvelope other) {
        IdempotencyReceipts copy = new IdempotencyReceipts(other, this.retention);
        copy.unwritten = new HashMap<>(this.unwritten);
        return copy;
    }

    boolean hasTable() {
        return this.retention != null;
    }

    @Nullable Receipt find(UUID key, Instant now) {
        Receipt receipt = this.envelope.receipt(key);
        return (receipt != null && this.retention != null
                && receipt.receivedAt() < now.minus(this.retention).toEpochMilli()) ? null : receipt;
    }

    void put(UUID key, Receipt receipt) {
        this.added += (this.envelope.receipt(key) == null) ? 1 : 0;
        this.envelope.putReceipt(key, receipt);
        write(key, receipt, receipt);
    }

    void remove(UUID key, Receipt receipt) {
        this.envelope.removeReceipt(key);
        write(key, receipt, REMOVED);
    }

    private void write(UUID key, Receipt identified, Receipt row) {
        if (hasTable()) {
            this.unwritten = LazyCollections.with(this.unwritten,
                    Objects.requireNonNullElse(identified.identity(), key), row);
        }
    }

    Map<UUID, Receipt> takeUnwritten() {
        Map<UUID, Receipt> taken = this.unwritten;
        this.unwritten = Collections.emptyMap();
        return taken;
    }

    long added() {
        return this.added;
    }

    /**
     * Return whether the envelope still has every key that followed the given number of
     * keys.
     */
    boolean retainsAllAfter(long count) {
        return this.added - this.envelope.receipts().size() <= count;
    }

}
