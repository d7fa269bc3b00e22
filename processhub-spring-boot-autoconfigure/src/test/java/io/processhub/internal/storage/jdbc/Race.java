package io.processhub.internal.storage.jdbc;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;

/** Runs actions at the same moment. */
final class Race {

    private Race() {
    }

    /** Release all actions together and wait for them. Fails if one of them does. */
    static void run(Runnable... actions) {
        Phaser start = new Phaser(actions.length);
        List<CompletableFuture<Void>> running = Stream.of(actions).map((action) -> CompletableFuture.runAsync(() -> {
            start.arriveAndAwaitAdvance();
            action.run();
        }, Thread.ofPlatform()::start)).toList();
        running.forEach(CompletableFuture::join);
    }

}
