package io.processhub.internal.execution.transaction;

import org.springframework.transaction.support.TransactionSynchronization;

/**
 * A synchronization of the hub's own. Unlike those of the application, it leaves no
 * transaction open on the connection after the commit.
 */
public interface HubSynchronization extends TransactionSynchronization {

}
