package com.example.recipes;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;

import org.springframework.context.SmartLifecycle;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.util.Assert;

@HubProcess("leader")
record Leader(JmsListenerEndpointRegistry registry) implements ChildProcess<Void> {

    public void run(ChildContext<Void> child) throws InterruptedException {
        SmartLifecycle listener = registry.getListenerContainer("orders");
        child.awaitActiveRole();
        try {
            listener.start();
            while (child.isActive()) {
                Assert.state(listener.isRunning(), "The listener has stopped");
                child.sleep(Duration.ofSeconds(1));
            }
        }
        finally {
            // On a new thread, so that no interrupt cuts the stop short.
            CompletableFuture<Void> stopped = new CompletableFuture<>();
            CompletableFuture.runAsync(() -> listener.stop(() -> stopped.complete(null)), Thread::startVirtualThread)
                .join();
            stopped.join();
        }
    }

}
