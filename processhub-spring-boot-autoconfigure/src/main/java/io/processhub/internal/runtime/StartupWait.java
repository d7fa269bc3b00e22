package io.processhub.internal.runtime;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import org.slf4j.Logger;

/**
 * A wait on the thread that starts the application. If it takes long, the log says what
 * for. It is interrupted when the JVM is told to end: Spring would end the application
 * only after its start.
 */
public final class StartupWait implements AutoCloseable {

    private static final Logger log = EscapingLogger.of(StartupWait.class);

    private static final Duration LONG = Duration.ofSeconds(10);

    /** Who waits may swallow an interrupt and wait for the next thing. */
    private static final int MOST_INTERRUPTS = 100;

    private static final long MILLIS_BETWEEN_INTERRUPTS = 100;

    private final CountDownLatch over = new CountDownLatch(1);

    private final Thread waiting = Thread.currentThread();

    private final Thread hook = Thread.ofPlatform().name("processhub-startup-end").unstarted(this::interrupt);

    private volatile boolean interrupted;

    private StartupWait() {
    }

    /**
     * Begins to wait on this thread.
     * @param reason what for, and for how long at most
     */
    public static StartupWait begin(String reason) {
        StartupWait wait = begin();
        Thread.startVirtualThread(() -> wait.remind(reason));
        return wait;
    }

    /** Begins to wait on this thread for something that the log has named. */
    public static StartupWait begin() {
        StartupWait wait = new StartupWait();
        try {
            Runtime.getRuntime().addShutdownHook(wait.hook);
        }
        catch (IllegalStateException ex) {
            // the JVM is ending already
            wait.hook.start();
        }
        return wait;
    }

    private void remind(String reason) {
        try {
            if (!this.over.await(LONG.toMillis(), TimeUnit.MILLISECONDS)) {
                log.info("the start of the application waits {}", reason);
            }
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    private void interrupt() {
        this.interrupted = true;
        try {
            for (int i = 0; i < MOST_INTERRUPTS && this.over.getCount() > 0; i++) {
                this.waiting.interrupt();
                this.over.await(MILLIS_BETWEEN_INTERRUPTS, TimeUnit.MILLISECONDS);
            }
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether the JVM was told to end meanwhile. */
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
            // the JVM is ending; what Spring closes now is not to be interrupted
            Thread.interrupted();
        }
    }

}
