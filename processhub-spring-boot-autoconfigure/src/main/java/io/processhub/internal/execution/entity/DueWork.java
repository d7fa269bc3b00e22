package io.processhub.internal.execution.entity;

import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;

import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Polls a store once a second for work that has become due, such as alarms and messages.
 * Each source is a job of its own, so that an outage of one store does not delay the
 * others.
 */
public final class DueWork {

    private static final Logger log = EscapingLogger.of(DueWork.class);

    public static final Duration INTERVAL = Duration.ofSeconds(1);

    private final String action;

    private final Source source;

    private final BooleanSupplier enabled;

    private final LogThrottle failures = new LogThrottle(log);

    private volatile long lastSuccess = Time.nanos();

    private volatile @Nullable String failure;

    /** One kind of work in one store. Used by one thread at a time. */
    public interface Source {

        void poll() throws Exception;

        /** Release what polling needs, because this member may not poll now. */
        default void idle() {
        }

        /** Record that work may have been due for some time without being noticed. */
        default void failed(Duration unpolled, String cause) {
        }

    }

    /**
     * Create an instance that polls while the condition holds.
     * @param action completes the sentence "Failed to"
     */
    public DueWork(String action, Source source, BooleanSupplier enabled) {
        this.action = action;
        this.source = source;
        this.enabled = enabled;
    }

    /** Return a clause that says why polling has not succeeded for ten intervals. */
    public @Nullable String problem() {
        return (Time.since(this.lastSuccess).compareTo(INTERVAL.multipliedBy(10)) < 0) ? null : "the hub cannot "
                + this.action + " (" + Objects.requireNonNullElse(this.failure, "the poll has not completed") + ")";
    }

    /** Poll the source, or let it release its resources. This method blocks. */
    public synchronized void run() {
        try {
            if (this.enabled.getAsBoolean()) {
                this.source.poll();
            }
            else {
                this.source.idle();
            }
            this.lastSuccess = Time.nanos();
            this.failure = null;
        }
        catch (Exception | Error ex) {
            String cause = FailureText.withRoot(ex);
            this.failure = cause;
            this.source.failed(Time.since(this.lastSuccess), cause);
            if (this.enabled.getAsBoolean()) {
                this.failures.warn("", "Failed to {}; will retry every second: {}", this.action, cause);
            }
        }
    }

}
