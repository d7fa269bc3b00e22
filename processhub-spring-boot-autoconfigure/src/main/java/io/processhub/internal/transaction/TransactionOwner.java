package io.processhub.internal.transaction;

import java.util.function.BooleanSupplier;

import io.processhub.internal.runtime.ThreadContext;
import io.processhub.internal.store.TransactionalStore;

/**
 * The instance of a child whose code a thread runs. The database ends that thread's
 * transactions if the instance's member stops responding, even if the hub writes nothing
 * in them.
 *
 * @param holdsClaim whether the instance may still hold locks; may block
 */
public record TransactionOwner(TransactionalStore database, BooleanSupplier holdsClaim) implements ThreadContext.Owner {
}
