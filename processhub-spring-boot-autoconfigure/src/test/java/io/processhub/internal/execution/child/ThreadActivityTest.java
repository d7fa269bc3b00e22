package io.processhub.internal.execution.child;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import static org.awaitility.Awaitility.await;

/** Also detects a version of Reactor whose stack frames have changed. */
@Tag("supervision")
class ThreadActivityTest {

    @Test
    void waitingForAMonoIsIoAndWaitingForAFluxIsIdle() {
        assertActivity(() -> Mono.never().block(), ThreadActivity.IO);
        assertActivity(() -> Flux.never().blockLast(), ThreadActivity.IDLE);
    }

    private static void assertActivity(Runnable wait, ThreadActivity expected) {
        Thread thread = Thread.ofVirtual().uncaughtExceptionHandler((_, _) -> {
        }).start(wait);
        try {
            await().until(() -> thread.getState() == Thread.State.WAITING && ThreadActivity.of(thread) == expected);
        }
        finally {
            thread.interrupt();
        }
    }

}
