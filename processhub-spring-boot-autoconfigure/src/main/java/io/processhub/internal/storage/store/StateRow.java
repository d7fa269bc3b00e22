package io.processhub.internal.storage.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.storage.store.ConditionalEntityStore.Expected;
import io.processhub.internal.storage.store.ConditionalEntityStore.Replace;
import io.processhub.internal.storage.store.StateEnvelope.Receipt;
import io.processhub.internal.storage.store.TransactionalStore.KeyId;
import io.processhub.internal.support.text.TextDigest;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * The store of one child whose state is one of the {@link StateRows}.
 * <p>
 * Unless the child is an entity, the map holds a pointer to the row. The pointer also
 * contains the last state that the map had, so one write moves a state to a row. Every
 * later instance follows it, even if its class implements {@code Handover} again.
 */
public final class StateRow implements StateStore {

    /**
     * The content of a row that has been cleared, if no content would mean the initial
     * one.
     */
    private static final byte[] CLEARED = "null".getBytes(StandardCharsets.UTF_8);

    /** Begins a pointer. The start ID of the row and the initial content follow. */
    private static final byte[] MAGIC = { 0, 'P', 'H', 'M', 'O', 'V', 'E', 1 };

    private static final int HEADER = MAGIC.length + Long.BYTES;

    private final StateRows rows;

    private final ChildKey child;

    private final ChildKey key;

    private final boolean plain;

    private final byte @Nullable [] initial;

    /**
     * Create an instance.
     * @param key the key of the row
     * @param plain whether the content is plain JSON, as it is for a
     * {@link io.processhub.State}
     * @param initial the content of an ordinary child's row until it is first written
     */
    public StateRow(StateRows rows, ChildKey child, ChildKey key, boolean plain, byte @Nullable [] initial) {
        this.rows = rows;
        this.child = child;
        this.key = key;
        this.plain = plain;
        this.initial = initial;
    }

    public ChildKey key() {
        return this.key;
    }

    public boolean plain() {
        return this.plain;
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

    static boolean isPointer(byte[] content) {
        return content.length >= HEADER && Arrays.equals(content, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
    }

    static byte[] pointer(long startId, byte @Nullable [] stored) {
        byte[] content = Objects.requireNonNullElse(stored, new byte[0]);
        return isPointer(content) ? content
                : ByteBuffer.allocate(HEADER + content.length).put(MAGIC).putLong(startId).put(content).array();
    }

    static StateRow follow(StateRows rows, ChildKey child, byte[] pointer, boolean plain) {
        return new StateRow(rows, child, rowKey(child, ByteBuffer.wrap(pointer).getLong(MAGIC.length)), plain,
                (pointer.length > HEADER) ? Arrays.copyOfRange(pointer, HEADER, pointer.length) : null);
    }

    private CompletableFuture<@Nullable StoredState> send(StateCommand command, Attachments attachments, long base) {
        return this.rows.send(new StateRows.Request(this.child, command, attachments, isPlain(), base));
    }

    private boolean isPlain() {
        return this.plain && this.rows.database() != null;
    }

    private StoredState toRow(long epoch, long version, byte[] bytes) {
        boolean cleared = this.initial != null && isPlain()
                && Arrays.equals(bytes, StateEnvelope.of(null, null).encode());
        return new StoredState(EntityKeys.START_ID, epoch, version, cleared ? CLEARED : bytes);
    }

    StoredState fromRow(long startId, StoredState row) {
        byte[] bytes = row.bytes();
        return new StoredState(startId, row.epoch(), row.version(), (bytes == null) ? this.initial
                : (this.initial != null && Arrays.equals(bytes, CLEARED)) ? null : bytes);
    }

    @Override
    public CompletionStage<StateCopy> open(StateClaim claim) {
        return send(new StateCommand.Open(new StateClaim(this.key, EntityKeys.START_ID, claim.epoch())),
                Attachments.NONE, 0)
            .thenApply((after) -> StateCopy.of(fromRow(claim.startId(), this.rows.response(claim, after))));
    }

    @Override
    public CompletionStage<@Nullable StateCopy> check(StateClaim claim) {
        return this.rows.read(this.key).thenApply((row) -> {
            // The database is the truth, so a missing or empty row counts as deleted.
            boolean deleted = row == null || !StateCopy.of(row).hasContent();
            StoredState response = this.rows.response(claim,
                    (row != null && row.epoch() >= claim.epoch()) ? row : null);
            return StateCopy.of(response, deleted ? Lineage.UNKNOWN.deleted(0) : Lineage.UNKNOWN);
        });
    }

    @Override
    public CompletionStage<Stamp> save(StateClaim claim, long version, byte[] bytes) {
        return commit(claim, version - 1, version, bytes, Attachments.NONE);
    }

    /**
     * Write a state together with other rows, provided that the row still has the base
     * version or a later one.
     */
    public CompletionStage<Stamp> commit(StateClaim claim, long base, long version, byte[] bytes,
            Attachments attachments) {
        return send(new StateCommand.Save(this.key, toRow(claim.epoch(), version, bytes)), attachments, base)
            .thenApply((after) -> this.rows.response(claim, after))
            .thenApply((response) -> new Stamp(response.epoch(), response.version()));
    }

    @Override
    public CompletionStage<?> delete(ChildKey child, long epoch) {
        return this.rows.removeIfEmpty(this.key, epoch);
    }

    /** Return the condition that this member has opened the row under an epoch. */
    public Expected ownedUnder(long epoch, long base) {
        return this.rows.ownedUnder(epoch, base);
    }

    public Replace write(long epoch, long base, long version, byte[] bytes) {
        return this.rows.write(this.key, toRow(epoch, version, bytes), isPlain(), base);
    }

    /** Record that the application's transaction has committed a write. */
    public void committed(Replace write) {
        this.rows.confirmed(this.key, StateRows.stateOf(write.entry()), true);
    }

    /** Look up an idempotency key under each of its possible IDs, without blocking. */
    public CompletableFuture<@Nullable Receipt> findKey(List<UUID> ids) {
        return this.rows.findKey(ids.stream().map((id) -> new KeyId(this.key, id)).toList());
    }

}
