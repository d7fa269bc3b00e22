package io.processhub.internal.storage.store;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

import io.processhub.internal.support.size.LazyCollections;
import org.jspecify.annotations.Nullable;

/**
 * Everything that is stored for a child in one atomic write: its serialized state, its
 * alarm, and the replies to calls with an idempotency key. This class reads no clock, so
 * that simulation tests can use it. It is not thread-safe.
 * <p>
 * A state without an alarm or replies is stored unchanged. Otherwise the bytes are:
 * {@link #MAGIC}, the alarm time, {@link #evictedUpTo}, the state, and the replies from
 * oldest to newest. The identities and argument hashes of the replies, and the time of
 * the write, may follow at the end.
 */
public final class StateEnvelope {

    public static final int MAX_RECEIPTS = 1000;

    public static final int MAX_RECEIPT_BYTES = 256 * 1024;

    public static final Duration RETENTION = Duration.ofHours(24);

    /**
     * The prefix that distinguishes an envelope from a plain state. Its last byte is the
     * format version.
     */
    private static final byte[] MAGIC = { 0, 'P', 'H', 'S', 'T', 'A', 'T', 1 };

    private static final long NONE = Long.MIN_VALUE;

    private byte @Nullable [] state;

    private long alarm = NONE;

    /** The latest {@link Receipt#sentAt} of any evicted receipt. */
    private long evictedUpTo = NONE;

    private Map<UUID, Receipt> receipts = Collections.emptyMap();

    private Map<UUID, UUID> keysByIdentity = Collections.emptyMap();

    private long receiptBytes;

    private long writtenAt;

    /**
     * The record of a call with an idempotency key.
     *
     * @param sentAt when the caller first sent the call, by the caller's clock
     * @param receivedAt when the call began, by the child's clock
     * @param reply the encoded reply; null until the call has ended
     * @param identity identifies the key, the method and the user independently of class
     * names; null if the stored receipt lacks it
     * @param arguments a hash of the arguments, or 0 if they are not compared
     */
    public record Receipt(long sentAt, long receivedAt, byte @Nullable [] reply, @Nullable UUID identity,
            long arguments) {

        public Receipt(long sentAt, long receivedAt, byte @Nullable [] reply, @Nullable UUID identity) {
            this(sentAt, receivedAt, reply, identity, 0);
        }

        public Receipt withReply(byte @Nullable [] result) {
            return new Receipt(this.sentAt, this.receivedAt, result, this.identity, this.arguments);
        }

        public Receipt(long sentAt, long receivedAt, byte @Nullable [] reply) {
            this(sentAt, receivedAt, reply, null);
        }

        public int size() {
            return (this.reply != null) ? this.reply.length : 0;
        }

    }

    /**
     * Read stored bytes.
     * @throws UncheckedIOException if they are truncated
     */
    public static StateEnvelope decode(byte @Nullable [] stored) {
        StateEnvelope envelope = new StateEnvelope();
        if (stored == null || !hasMagic(stored)) {
            envelope.state = stored;
            return envelope;
        }
        try {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(stored));
            in.skipNBytes(MAGIC.length);
            envelope.alarm = in.readLong();
            envelope.evictedUpTo = in.readLong();
            envelope.state = read(in);
            for (int count = in.readInt(); count > 0; count--) {
                UUID key = new UUID(in.readLong(), in.readLong());
                Receipt receipt = new Receipt(in.readLong(), in.readLong(), read(in));
                envelope.receipts = LazyCollections.with(envelope.receipts, key, receipt);
                envelope.receiptBytes += receipt.size();
            }
            if (in.available() > 0) {
                for (Map.Entry<UUID, Receipt> entry : envelope.receipts.entrySet()) {
                    Receipt receipt = entry.getValue();
                    entry.setValue(new Receipt(receipt.sentAt(), receipt.receivedAt(), receipt.reply(),
                            in.readBoolean() ? new UUID(in.readLong(), in.readLong()) : null));
                    envelope.index(entry.getKey(), entry.getValue());
                }
            }
            for (Map.Entry<UUID, Receipt> entry : envelope.receipts.entrySet()) {
                Receipt receipt = entry.getValue();
                if (in.available() > 0) {
                    entry.setValue(new Receipt(receipt.sentAt(), receipt.receivedAt(), receipt.reply(),
                            receipt.identity(), in.readLong()));
                }
            }
            envelope.writtenAt = (in.available() > 0) ? in.readLong() : 0;
            return envelope;
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /**
     * Read stored bytes for an operator. Truncated ones are treated as an unreadable
     * state.
     */
    public static StateEnvelope salvage(byte @Nullable [] stored) {
        try {
            return decode(stored);
        }
        catch (UncheckedIOException ex) {
            return of(stored, alarmOf(stored));
        }
    }

    /**
     * Return the time of the last write, or 0. Only an entity with a retention and
     * without a row records it.
     */
    public long writtenAt() {
        return this.writtenAt;
    }

    public void setWrittenAt(long time) {
        this.writtenAt = time;
    }

    /** Return an envelope without receipts. */
    public static StateEnvelope of(byte @Nullable [] state, @Nullable Instant alarm) {
        StateEnvelope envelope = new StateEnvelope();
        envelope.setState(state);
        envelope.setAlarm(alarm);
        return envelope;
    }

    public Map<UUID, Receipt> receipts() {
        return Collections.unmodifiableMap(this.receipts);
    }

    /** Return the alarm time in stored bytes, without decoding the rest. */
    public static @Nullable Instant alarmOf(byte @Nullable [] stored) {
        boolean readable = stored != null && hasMagic(stored) && stored.length >= MAGIC.length + Long.BYTES;
        return readable ? instant(ByteBuffer.wrap(stored).getLong(MAGIC.length)) : null;
    }

    /**
     * Return whether two stored values differ at most in their replies, without decoding
     * those.
     */
    static boolean haveSameState(byte @Nullable [] one, byte @Nullable [] other) {
        return one != null && other != null && Objects.equals(alarmOf(one), alarmOf(other))
                && stateIn(one).equals(stateIn(other));
    }

    private static ByteBuffer stateIn(byte[] stored) {
        ByteBuffer all = ByteBuffer.wrap(stored);
        int start = MAGIC.length + 2 * Long.BYTES + Integer.BYTES;
        return (hasMagic(stored) && stored.length >= start)
                ? all.slice(start, Math.clamp(all.getInt(start - Integer.BYTES), 0, stored.length - start)) : all;
    }

    public static boolean hasMagic(byte[] bytes) {
        return bytes.length >= MAGIC.length && Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
    }

    private static @Nullable Instant instant(long millis) {
        return (millis != NONE) ? Instant.ofEpochMilli(millis) : null;
    }

    private static byte @Nullable [] read(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length > in.available()) {
            throw new EOFException();
        }
        return (length >= 0) ? in.readNBytes(length) : null;
    }

    /** Return the bytes to store, always in a new array. */
    public byte[] encode() {
        if (this.state != null && !hasMagic(this.state) && hasOnlyState()) {
            return this.state.clone();
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.write(MAGIC);
            out.writeLong(this.alarm);
            out.writeLong(this.evictedUpTo);
            write(out, this.state);
            out.writeInt(this.receipts.size());
            for (Map.Entry<UUID, Receipt> entry : this.receipts.entrySet()) {
                out.writeLong(entry.getKey().getMostSignificantBits());
                out.writeLong(entry.getKey().getLeastSignificantBits());
                out.writeLong(entry.getValue().sentAt());
                out.writeLong(entry.getValue().receivedAt());
                write(out, entry.getValue().reply());
            }
            if (this.writtenAt != 0
                    || this.receipts.values().stream().anyMatch((receipt) -> receipt.identity() != null)) {
                writeIdentities(out);
            }
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        return bytes.toByteArray();
    }

    private void writeIdentities(DataOutputStream out) throws IOException {
        for (Receipt receipt : this.receipts.values()) {
            UUID identity = receipt.identity();
            out.writeBoolean(identity != null);
            if (identity != null) {
                out.writeLong(identity.getMostSignificantBits());
                out.writeLong(identity.getLeastSignificantBits());
            }
        }
        if (this.writtenAt != 0 || this.receipts.values().stream().anyMatch((receipt) -> receipt.arguments() != 0)) {
            for (Receipt receipt : this.receipts.values()) {
                out.writeLong(receipt.arguments());
            }
        }
        if (this.writtenAt != 0) {
            out.writeLong(this.writtenAt);
        }
    }

    private static void write(DataOutputStream out, byte @Nullable [] bytes) throws IOException {
        out.writeInt((bytes != null) ? bytes.length : -1);
        if (bytes != null) {
            out.write(bytes);
        }
    }

    private boolean hasOnlyState() {
        return this.alarm == NONE && this.receipts.isEmpty() && this.evictedUpTo == NONE && this.writtenAt == 0;
    }

    /**
     * Return the approximate number of bytes that the state and the receipts occupy in
     * memory.
     */
    public long size() {
        return ((this.state != null) ? this.state.length : 0) + this.receiptBytes + 200L * this.receipts.size();
    }

    /** Return whether there is neither a state nor an alarm. */
    public boolean isEmpty() {
        return this.state == null && this.alarm == NONE;
    }

    public void clear() {
        this.state = null;
        this.alarm = NONE;
        this.evictedUpTo = NONE;
        this.receipts.clear();
        this.keysByIdentity.clear();
        this.receiptBytes = 0;
        this.writtenAt = 0;
    }

    public byte @Nullable [] state() {
        return this.state;
    }

    public void setState(byte @Nullable [] state) {
        this.state = state;
    }

    public @Nullable Instant alarm() {
        return instant(this.alarm);
    }

    /** Replace the alarm. The time is rounded up, so that the alarm is never early. */
    public void setAlarm(@Nullable Instant time) {
        this.alarm = (time != null) ? time.plusNanos(999_999).toEpochMilli() : NONE;
    }

    /**
     * Return the key under which a call's receipt is or will be stored. That is its hash,
     * as in the rows that lack identities, unless another user's call occupies that hash.
     */
    public UUID keyOf(UUID hash, @Nullable UUID identity) {
        if (identity == null) {
            return hash;
        }
        UUID known = this.keysByIdentity.getOrDefault(identity, identity);
        if (this.receipts.containsKey(known)) {
            return known;
        }
        Receipt occupant = this.receipts.get(hash);
        return (occupant == null || occupant.identity() == null) ? hash : identity;
    }

    public @Nullable Receipt receipt(UUID key) {
        return this.receipts.get(key);
    }

    /**
     * Return whether the {@link Receipt} of a call that was first sent at the given time
     * may have been evicted. A retry carries the time of its first attempt, so clock skew
     * between callers cannot hide an eviction.
     */
    public boolean mayHaveEvicted(long sentAt) {
        return sentAt <= this.evictedUpTo;
    }

    /** Add or replace a receipt, and evict the oldest ones that exceed the limits. */
    public void putReceipt(UUID key, Receipt receipt) {
        removeReceipt(key);
        this.receipts = LazyCollections.with(this.receipts, key, receipt);
        index(key, receipt);
        this.receiptBytes += receipt.size();
        while (this.receipts.size() > 1) {
            Map.Entry<UUID, Receipt> oldest = this.receipts.entrySet().iterator().next();
            if (this.receipts.size() <= MAX_RECEIPTS && this.receiptBytes <= MAX_RECEIPT_BYTES
                    && receipt.receivedAt() - oldest.getValue().receivedAt() <= RETENTION.toMillis()) {
                return;
            }
            this.evictedUpTo = Math.max(this.evictedUpTo, oldest.getValue().sentAt());
            removeReceipt(oldest.getKey());
        }
    }

    private void index(UUID key, Receipt receipt) {
        if (receipt.identity() != null) {
            this.keysByIdentity = LazyCollections.with(this.keysByIdentity, receipt.identity(), key);
        }
    }

    public void removeReceipt(UUID key) {
        Receipt removed = this.receipts.remove(key);
        if (removed != null) {
            this.receiptBytes -= removed.size();
            if (key.equals(this.keysByIdentity.get(removed.identity()))) {
                this.keysByIdentity.remove(removed.identity());
            }
        }
    }

}
