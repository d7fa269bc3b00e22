package io.processhub.internal.entity;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.logging.LogRateLimiter;
import io.processhub.internal.runtime.Threads;
import org.slf4j.Logger;

/**
 * Polls the stores once a second for work that has become due, such as alarms and
 * messages. Each source has its own thread, so that an outage of one store does not delay
 * the others.
 */
public final class DueWork {

    private static final Logger log = EscapingLogger.of(DueWork.class);

    static final Duration INTERVAL = Duration.ofSeconds(1);

    private final BooleanSupplier enabled;

    private final LogRateLimiter failures = new LogRateLimiter();

    private volatile boolean closed;

    /** One kind of work in one store. Used by one thread. */
    public interface Source {

        void poll() throws Exception;

        /** Release what polling needs, because this member may not poll now. */
        default void idle() {
        }

        /** Record that work may have been due for some time without being noticed. */
        default void failed(Duration unpolled, String cause) {
        }

    }

    /** Create an instance that polls while the condition holds. */
    public DueWork(BooleanSupplier enabled) {
        this.enabled = enabled;
    }

    /** Start polling a source. The action completes the sentence "Failed to". */
    public void start(String action, Source source) {
        Threads.virtual("processhub-due-work").start(() -> run(action, source));
    }

    /**
     * Stop polling. The threads are not interrupted, because that would close their
     * database connections.
     */
    public void close() {
        this.closed = true;
    }

    private boolean isEnabled() {
        return !this.closed && this.enabled.getAsBoolean();
    }

    private void run(String action, Source source) {
        long begin = System.nanoTime();
        long lastSuccess = begin;
        for (boolean last = false; !last;) {
            try {
                TimeUnit.NANOSECONDS
                    .sleep(Math.max(INTERVAL.toNanos() - (System.nanoTime() - begin), INTERVAL.toNanos() / 2));
                begin = System.nanoTime();
                last = this.closed;
                if (isEnabled()) {
                    source.poll();
                }
                else {
                    source.idle();
                }
                lastSuccess = System.nanoTime();
            }
            catch (InterruptedException ex) {
                return;
            }
            catch (Exception | Error ex) {
                String cause = FailureText.withRoot(ex);
                source.failed(Duration.ofNanos(System.nanoTime() - lastSuccess), cause);
                String suppressed = this.failures.next(source, System.nanoTime());
                if (suppressed != null && isEnabled()) {
                    log.warn("Failed to {}; will retry every second{}: {}", action, suppressed, cause);
                }
            }
        }
    }

}
