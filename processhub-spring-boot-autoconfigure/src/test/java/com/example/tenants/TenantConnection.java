package com.example.tenants;

import com.example.tenants.EventClient.Account;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.State;
import org.springframework.transaction.support.TransactionOperations;

@HubProcess(value = "tenant-connection", heartbeatTimeout = "10s")
record TenantConnection(ChildContext<Account> child, State<Long> cursor, EventClient client, EventStore events,
        TransactionOperations transactions) implements ChildProcess<Account>, EventClient.Listener {

    public void run(ChildContext<Account> child) throws Exception {
        child.awaitActiveRole();
        try (var _ = client.connect(child.args(), cursor.orElse(0L), child.self(EventClient.Listener.class))) {
            child.awaitStop();
        }
    }

    public void onEvent(long event) {
        transactions.executeWithoutResult((_) -> {
            events.add(child.key().value(), event);
            cursor.set(event);
        });
        child.heartbeat();
    }

    public void onDisconnect(Exception cause) {
        throw new IllegalStateException(cause);
    }
}
