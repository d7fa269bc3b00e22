package io.processhub.internal.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildKey;
import io.processhub.internal.runtime.TextDigest;
import org.jspecify.annotations.Nullable;

/**
 * The store of one instance of a durable child that is not an entity. A state in the
 * Hazelcast map cannot take part in a database transaction, so the state of a child with
 * a {@link io.processhub.State} is relocated to a row.
 * <p>
 * The map then holds a pointer, which also contains the last state that the map had. One
 * confirmed write therefore completes the relocation. Every later instance follows the
 * pointer, even if its class implements {@code Handover} again. Thread-safe.
 */
final class RelocatingStateStore implements StateStore {

    /** Begins a pointer. The start ID of the row and the initial content follow. */
    private static final byte[] MAGIC = { 0, 'P', 'H', 'M', 'O', 'V', 'E', 1 };

    private static final int HEADER = MAGIC.length + Long.BYTES;

    private final StateStore map;

    private final StateRows rows;

    private final boolean owned;

    private volatile StateStore current;

    RelocatingStateStore(StateStore map, StateRows rows, boolean owned) {
        this.map = map;
        this.rows = rows;
        this.owned = owned;
        this.current = map;
    }

    /**
     * Each start of a child has its own row, so that it does not inherit the state from
     * before a stop.
     */
    static ChildKey rowKey(ChildKey child, long startId) {
        String prefix = "@child/" + HexFormat.of().toHexDigits(startId);
        String key = prefix + "/" + child.value();
        return ChildKey.of((key.length() <= ChildKey.MAX_LENGTH) ? key : prefix + "#" + TextDigest.of(key));
    }

    /**
     * Return the row that the content of a map entry points to, or {@code null} if it is
     * not a pointer.
     */
    static @Nullable RowStateStore follow(StateRows rows, ChildKey child, byte @Nullable [] content, boolean owned) {
        if (content == null || content.length < HEADER
                || !Arrays.equals(content, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            return null;
        }
        return new RowStateStore(rows, child, rowKey(child, ByteBuffer.wrap(content).getLong(MAGIC.length)), owned,
                (content.length > HEADER) ? Arrays.copyOfRange(content, HEADER, content.length) : null);
    }

    @Override
    public CompletionStage<StateCopy> open(StateClaim claim) {
        return this.map.open(claim).thenCompose((entry) -> {
            boolean relocated = follow(this.rows, claim.key(), entry.bytes(), this.owned) != null;
            if (entry.epoch() != claim.epoch() || entry.startId() != claim.startId()
                    || !relocated && !(this.owned && this.rows.supportsTransactions())) {
                return CompletableFuture.completedFuture(entry);
            }
            byte[] content = Objects.requireNonNullElse(entry.bytes(), new byte[0]);
            // Confirm an existing pointer too, because its writer may have crashed before
            // the database had it.
            return openRow(claim.with(entry.lineage()), entry.version() + 1,
                    relocated ? content
                            : ByteBuffer.allocate(HEADER + content.length)
                                .put(MAGIC)
                                .putLong(claim.startId())
                                .put(content)
                                .array());
        });
    }

    private CompletionStage<StateCopy> openRow(StateClaim claim, long version, byte[] pointer) {
        return this.map.confirm(claim, version, pointer).thenCompose((stamp) -> {
            if (!stamp.equals(new Stamp(claim.epoch(), version))) {
                throw new IllegalStateException("Another instance changed the state while it was being opened");
            }
            this.current = Objects.requireNonNull(follow(this.rows, claim.key(), pointer, this.owned));
            return this.current.open(claim);
        });
    }

    @Override
    public Lineage newLineage(boolean leased) {
        return this.map.newLineage(leased);
    }

    @Override
    public CompletionStage<@Nullable StateCopy> check(StateClaim claim) {
        return this.current.check(claim);
    }

    @Override
    public CompletionStage<Stamp> save(StateClaim claim, long version, byte[] bytes) {
        return this.current.save(claim, version, bytes);
    }

    @Override
    public CompletionStage<Stamp> confirm(StateClaim claim, long version, byte[] bytes, Attachments attachments) {
        return this.current.confirm(claim, version, bytes, attachments);
    }

    @Override
    public CompletionStage<?> delete(ChildKey key, long epoch) {
        return this.current.delete(key, epoch);
    }

    @Override
    public @Nullable StateRow row() {
        return this.current.row();
    }

}
