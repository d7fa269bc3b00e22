package io.processhub.examples.tenants.queued;

import java.io.IOException;
import java.net.URI;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.State;

import org.springframework.transaction.support.TransactionOperations;

/** The tutorial's child of earlier releases, which must keep working. */
@HubProcess(value = "tenant-connection", heartbeatTimeout = "10s")
class QueuedConnection implements ChildProcess<QueuedConnection.Args> {

    record Args(URI url, String password) {
    }

    record Cursor(long lastEvent) {
    }

    interface Handler {

        void handle(String tenant, long event);

    }

    private final State<Cursor> cursor;

    private final EventClient client;

    private final Handler handler;

    private final TransactionOperations transactions;

    QueuedConnection(State<Cursor> cursor, EventClient client, Handler handler, TransactionOperations transactions) {
        this.cursor = cursor;
        this.client = client;
        this.handler = handler;
        this.transactions = transactions;
    }

    @Override
    public void run(ChildContext<Args> child) throws Exception {
        child.awaitActiveRole();
        BlockingQueue<Long> events = new LinkedBlockingQueue<>(1000);
        CompletableFuture<Exception> failure = new CompletableFuture<>();
        Consumer<Long> enqueue = (event) -> {
            if (!failure.isDone() && !events.offer(event)) {
                failure.complete(new IOException("Events arrive faster than they are processed"));
            }
        };
        Args args = child.args();
        long after = cursor.orElse(new Cursor(0)).lastEvent();
        try (var _ = client.connect(args.url(), args.password(), after, enqueue, failure::complete)) {
            while (child.isActive()) {
                Long event = events.poll(1, TimeUnit.SECONDS);
                if (event != null) {
                    transactions.executeWithoutResult((_) -> {
                        handler.handle(child.key().value(), event);
                        cursor.set(new Cursor(event));
                    });
                    child.heartbeat();
                }
                else if (failure.isDone()) {
                    throw failure.join();
                }
            }
        }
    }

}
