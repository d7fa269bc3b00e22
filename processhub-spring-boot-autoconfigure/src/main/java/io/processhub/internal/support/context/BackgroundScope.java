package io.processhub.internal.support.context;

import java.util.function.BooleanSupplier;

import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Marks the current thread as running application code that no caller waits for: a
 * message, an alarm, a listener or a scheduled method. Such code may hold only a share of
 * the application's database connections. Other threads may query a scope, but not change
 * it.
 */
public final class BackgroundScope implements AutoCloseable {

    private final String type;

    private final boolean urgent;

    private final BooleanSupplier deferrable;

    private @Nullable Exception denial;

    private @Nullable Long deferredAt;

    private volatile boolean waiting;

    private volatile long waitedUntil = Time.nanos();

    private volatile boolean closed;

    private BackgroundScope(String type, boolean urgent, BooleanSupplier deferrable) {
        this.type = type;
        this.urgent = urgent;
        this.deferrable = deferrable;
    }

    /**
     * Open a scope on the current thread.
     * @param type identifies the work that has one share, usually by its child type
     * @param urgent whether the work is a message for which its limit reserves places
     * @param deferrable whether the work has not begun, and will be repeated if it ends
     * now
     */
    public static BackgroundScope open(String type, boolean urgent, BooleanSupplier deferrable) {
        BackgroundScope scope = new BackgroundScope(type, urgent, deferrable);
        ThreadContext.current().withBackground(scope).bind();
        return scope;
    }

    public static @Nullable BackgroundScope current() {
        return ThreadContext.current().background();
    }

    public String type() {
        return this.type;
    }

    public boolean isUrgent() {
        return this.urgent;
    }

    public boolean isDeferrable() {
        return this.deferrable.getAsBoolean();
    }

    /** Record the {@link Time#nanos()} at which this work was first deferred. */
    public void setDeferredAt(long time) {
        this.deferredAt = time;
    }

    /**
     * Return the time that decides the place of a request for a connection. Deferred work
     * keeps its place until it has begun.
     */
    public long queuedSince(long now) {
        Long since = this.deferredAt;
        return (since != null && isDeferrable()) ? since : now;
    }

    /** Record whether the thread is waiting for its type's share. */
    public void setWaiting(boolean waiting) {
        this.waitedUntil = Time.nanos();
        this.waiting = waiting;
    }

    /** Return the nanoseconds since the thread last waited for its type's share. */
    public long sinceWait(long now) {
        return this.waiting ? 0 : now - this.waitedUntil;
    }

    /** Record and return the exception with which a wait for a connection ends. */
    public <E extends Exception> E deny(E reason) {
        this.denial = reason;
        return reason;
    }

    public @Nullable Exception denial() {
        return this.denial;
    }

    /** Return whether an exception was caused by the latest denial. */
    public boolean isDenial(Throwable thrown) {
        return FailureText.causes(thrown).anyMatch((cause) -> cause.equals(this.denial));
    }

    public boolean isClosed() {
        return this.closed;
    }

    @Override
    public void close() {
        this.closed = true;
        ThreadContext.current().withBackground(null).bind();
    }

}
