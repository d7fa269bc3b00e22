package io.processhub.internal.support.startup;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.Threads;
import org.slf4j.Logger;

/**
 * Marks a blocking wait on the thread that starts the application. If the wait takes
 * long, its reason is logged. The thread is interrupted when the JVM shuts down, because
 * Spring would otherwise close the application only after startup has completed.
 */
public final class StartupWait implements AutoCloseable {

    private static final Logger log = EscapingLogger.of(StartupWait.class);

    private static final Duration LONG = Duration.ofSeconds(10);

    /**
     * How often the waiting thread is interrupted at most. One interrupt is not enough,
     * because the thread may swallow it and block again.
     */
    private static final int MAX_INTERRUPTS = 100;

    private static final long MILLIS_BETWEEN_INTERRUPTS = 100;

    private final CountDownLatch over = new CountDownLatch(1);

    private final Thread waiting = Thread.currentThread();

    private final Thread hook = Thread.ofPlatform().name("processhub-startup-end").unstarted(this::interrupt);

    private volatile boolean interrupted;

    private StartupWait() {
    }

    /**
     * Begin a wait on the current thread.
     * @param reason completes the sentence "Application startup is waiting ..." with the
     * subject of the wait and its maximum duration
     */
    public static StartupWait begin(String reason) {
        StartupWait wait = begin();
        Thread.startVirtualThread(() -> wait.remind(reason));
        return wait;
    }

    /** Begin a wait on the current thread, for a reason that has already been logged. */
    public static StartupWait begin() {
        StartupWait wait = new StartupWait();
        try {
            Runtime.getRuntime().addShutdownHook(wait.hook);
        }
        catch (IllegalStateException ex) {
            // The JVM is already shutting down.
            wait.hook.start();
        }
        return wait;
    }

    private void remind(String reason) {
        Threads.runUntilInterrupted(() -> {
            if (!this.over.await(LONG.toMillis(), TimeUnit.MILLISECONDS)) {
                log.info("Application startup is waiting {}", reason);
            }
        });
    }

    private void interrupt() {
        this.interrupted = true;
        Threads.runUntilInterrupted(() -> {
            for (int i = 0; i < MAX_INTERRUPTS && this.over.getCount() > 0; i++) {
                this.waiting.interrupt();
                this.over.await(MILLIS_BETWEEN_INTERRUPTS, TimeUnit.MILLISECONDS);
            }
        });
    }

    /** Return whether the JVM began to shut down during the wait. */
    public boolean isInterrupted() {
        return this.interrupted;
    }

    @Override
    public void close() {
        this.over.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(this.hook);
        }
        catch (IllegalStateException ex) {
            // The JVM is shutting down. Clear the interrupt so that it does not disturb
            // Spring while it closes the context.
            Thread.interrupted();
        }
    }

}
