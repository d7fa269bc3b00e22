package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.processhub.internal.support.size.Size;

/**
 * Limits the bytes of large writes that are in flight. On a congested connection, backups
 * are acknowledged too late, and the retries would congest it further. The hash of a
 * write's members selects its window, so that a frozen member delays only the writes that
 * need it. Thread-safe.
 */
final class WriteWindow {

    static final Size WINDOW_BYTES = Size.of("WriteWindow.WINDOW_BYTES", 512 * 1024);

    static final Size LARGE_BYTES = Size.of("WriteWindow.LARGE_BYTES", 32 * 1024);

    private final Duration maxHold;

    private final List<Semaphore> windows = Stream.generate(() -> new Semaphore(WINDOW_BYTES.get(), true))
        .limit(256)
        .toList();

    /** Create windows in which a write without a response counts for a limited time. */
    WriteWindow(Duration maxHold) {
        this.maxHold = maxHold;
    }

    /** Block until a write fits, and count it until its response completes. */
    void enter(int bytes, Supplier<Set<?>> members, CompletableFuture<?> response) {
        if (bytes >= LARGE_BYTES.get()) {
            Semaphore window = this.windows.get(Math.floorMod(members.get().hashCode(), this.windows.size()));
            int permits = Math.min(bytes, WINDOW_BYTES.get());
            window.acquireUninterruptibly(permits);
            response.copy()
                .orTimeout(this.maxHold.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((_, _) -> window.release(permits));
        }
    }

}
