package io.processhub.internal.transaction;

import io.processhub.internal.runtime.ThreadContext;
import io.processhub.internal.store.TransactionalStore;

/**
 * Stands in for a {@link TransactionOwner} in code that belongs to no child, but that the
 * hub may interrupt. The hub only watches its transactions, so that it can cancel an
 * abandoned statement.
 */
public record TransactionWatcher(TransactionalStore database) implements ThreadContext.Owner {

}
