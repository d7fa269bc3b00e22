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

@HubProcess("tenant-connection")
class TenantConnection implements ChildProcess<TenantConnection.Args> {

    record Args(URI url) {
    }

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>(1000);

    private final CompletableFuture<Exception> failure = new CompletableFuture<>();

    @Override
    public void run(ChildContext<Args> child) throws Exception {
        try (EventClient client = new EventClient()) {
            client.connect(child.args().url(), this::enqueue, failure::complete);
            int silentSeconds = 0;
            while (child.isActive()) {
                String event = events.poll(1, TimeUnit.SECONDS);
                if (event != null) {
                    System.out.println(child.key() + " received " + event);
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

    private void enqueue(String event) {
        if (!failure.isDone() && !events.offer(event)) {
            failure.complete(new IOException("Events arrive faster than they are processed"));
        }
    }

}
