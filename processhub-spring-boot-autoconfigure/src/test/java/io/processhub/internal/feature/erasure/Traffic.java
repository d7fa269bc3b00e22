package io.processhub.internal.feature.erasure;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import static io.processhub.support.TestApplications.get;

/** Repeats a call until it is closed, and then reports its failure. */
final class Traffic implements AutoCloseable {

    private final AtomicBoolean closed = new AtomicBoolean();

    private final CompletableFuture<Void> calls;

    Traffic(Consumer<Integer> call) {
        this.calls = CompletableFuture.runAsync(() -> {
            for (int i = 0; !this.closed.get(); i++) {
                call.accept(i);
            }
        }, Thread::startVirtualThread);
    }

    @Override
    public void close() {
        this.closed.set(true);
        get(this.calls);
    }

}
