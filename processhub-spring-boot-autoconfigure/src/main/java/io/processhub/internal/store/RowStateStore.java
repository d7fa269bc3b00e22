package io.processhub.internal.store;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildKey;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.store.ConditionalEntityStore.Expected;
import io.processhub.internal.store.ConditionalEntityStore.Replace;
import io.processhub.internal.store.StateEnvelope.Receipt;
import io.processhub.internal.store.TransactionalStore.KeyId;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * The store of one child whose state is one of the {@link StateRows}.
 *
 * @param key the key of the row
 * @param owned whether the child has a {@link io.processhub.State}
 * @param initial the content of an ordinary child's row until it is first written
 */
record RowStateStore(StateRows rows, ChildKey child, ChildKey key, boolean owned,
        byte @Nullable [] initial) implements StateStore, StateRow {

    /**
     * The content of a row that has been cleared, if no content would mean the initial
     * one.
     */
    private static final byte[] CLEARED = "null".getBytes(StandardCharsets.UTF_8);

    private CompletableFuture<@Nullable StoredState> send(StateCommand command, Attachments attachments) {
        return this.rows.send(new StateRows.Request(this.child, command, attachments, isPlain()));
    }

    private boolean isPlain() {
        return this.owned && isCompact();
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
                Attachments.NONE)
            .thenApply((after) -> StateCopy.of(fromRow(claim.startId(), this.rows.response(claim, after))));
    }

    @Override
    public CompletionStage<@Nullable StateCopy> check(StateClaim claim) {
        return send(StateCommand.Forget.check(this.key), Attachments.NONE).thenApply((row) -> {
            // The database loses nothing, so a missing or empty row has been deleted.
            boolean deleted = row == null || !StateCopy.of(row).hasContent();
            StoredState response = this.rows.response(claim,
                    (row != null && row.epoch() >= claim.epoch()) ? row : null);
            return StateCopy.of(response, deleted ? Lineage.UNKNOWN.deleted(0) : Lineage.UNKNOWN);
        });
    }

    @Override
    public CompletionStage<Stamp> save(StateClaim claim, long version, byte[] bytes) {
        return confirm(claim, version, bytes, Attachments.NONE);
    }

    @Override
    public CompletionStage<Stamp> confirm(StateClaim claim, long version, byte[] bytes, Attachments attachments) {
        return send(new StateCommand.Save(this.key, toRow(claim.epoch(), version, bytes)), attachments)
            .thenApply((after) -> this.rows.response(claim, after))
            .thenApply((response) -> new Stamp(response.epoch(), response.version()));
    }

    @Override
    public CompletionStage<?> delete(ChildKey child, long epoch) {
        return send(new StateCommand.Forget(this.key, epoch), Attachments.NONE);
    }

    @Override
    public @Nullable StateRow row() {
        return this.rows.supportsTransactions() ? this : null;
    }

    @Override
    public boolean isCompact() {
        return this.rows.isCompact();
    }

    @Override
    public Expected ownedUnder(long epoch) {
        return this.rows.ownedUnder(epoch);
    }

    @Override
    public Replace write(long epoch, long version, byte[] bytes) {
        return this.rows.write(this.key, toRow(epoch, version, bytes), isPlain());
    }

    @Override
    public CompletableFuture<@Nullable Receipt> findKey(List<UUID> ids) {
        return this.rows.findKey(ids.stream().map((id) -> new KeyId(this.key, id)).toList());
    }

}
