package io.processhub.internal.store;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;

/** The row of a {@link TransactionalStore} that holds the state of one child. */
public interface StateRow {

    ChildKey key();

    /**
     * Return whether all members look up idempotency keys in the database, so that the
     * state need not contain them.
     */
    boolean isCompact();

    /** Return the condition that this member has opened the row under an epoch. */
    ConditionalEntityStore.Expected ownedUnder(long epoch);

    ConditionalEntityStore.Replace write(long epoch, long version, byte[] bytes);

    /** Look up an idempotency key under each of its possible IDs, without blocking. */
    CompletableFuture<StateEnvelope.@Nullable Receipt> findKey(List<UUID> ids);

}
