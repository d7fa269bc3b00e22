package com.example.tenants;

import java.io.IOException;
import java.net.URI;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.Role;
import io.processhub.State;

import org.springframework.transaction.support.TransactionOperations;

@HubProcess("tenant-connection")
class TenantConnection implements ChildProcess<TenantConnection.Args> {

    record Args(URI url, String password) {
    }

    record Cursor(long lastEvent) {
    }

    interface Handler {

        void handle(String tenant, long event);

    }

    private final BlockingQueue<Long> events = new LinkedBlockingQueue<>(1000);

    private final CompletableFuture<Exception> failure = new CompletableFuture<>();

    private final State<Cursor> cursor;

    private final EventClient client;

    private final Handler handler;

    private final TransactionOperations transactions;

    TenantConnection(State<Cursor> cursor, EventClient client, Handler handler, TransactionOperations transactions) {
        this.cursor = cursor;
        this.client = client;
        this.handler = handler;
        this.transactions = transactions;
    }

    @Override
    public void run(ChildContext<Args> child) throws Exception {
        while (child.role() != Role.ACTIVE) {
            Thread.sleep(100);
        }
        Args args = child.args();
        long after = cursor.orElse(new Cursor(0)).lastEvent();
        try (var _ = client.connect(args.url(), args.password(), after, this::enqueue, failure::complete)) {
            int silentSeconds = 0;
            while (child.isActive()) {
                Long event = events.poll(1, TimeUnit.SECONDS);
                if (event != null) {
                    transactions.executeWithoutResult((_) -> {
                        handler.handle(child.key().value(), event);
                        cursor.set(new Cursor(event));
                    });
                    silentSeconds = 0;
                }
                else if (failure.isDone()) {
                    throw failure.join();
                }
                else if (++silentSeconds == 10) {
                    throw new IOException("No event for 10 seconds");
                }
            }
        }
    }

    private void enqueue(long event) {
        if (!failure.isDone() && !events.offer(event)) {
            failure.complete(new IOException("Events arrive faster than they are processed"));
        }
    }

}
