package io.processhub.internal.execution.transaction;

import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.context.ThreadContext;

/**
 * Stands in for a {@link TransactionOwner} in code that belongs to no child, but that the
 * hub may interrupt. The hub only watches its transactions, so that it can cancel an
 * abandoned statement.
 */
public record TransactionWatcher(TransactionalStore database) implements ThreadContext.Owner {

}
