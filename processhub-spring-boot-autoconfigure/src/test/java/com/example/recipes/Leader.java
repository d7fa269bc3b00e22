package com.example.recipes;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.Assert;

@HubProcess("leader")
record Leader(@Qualifier("orderListener") SmartLifecycle listener) implements ChildProcess<Void> {

    public void run(ChildContext<Void> child) throws InterruptedException {
        try {
            listener.start();
            while (child.isActive()) {
                Assert.state(listener.isRunning(), "The listener has stopped");
                child.sleep(Duration.ofSeconds(1));
            }
        }
        finally {
            // On another thread, so that no interrupt cuts the stop short.
            CompletableFuture.runAsync(listener::stop).join();
        }
    }

}
