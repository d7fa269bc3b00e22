package io.processhub.internal.store.jdbc.session;

import java.sql.Connection;
import java.util.concurrent.CancellationException;

import org.jspecify.annotations.Nullable;

/**
 * Work on a connection, shared by the thread that runs it and the thread that waits for
 * it with a timeout. Thread-safe.
 */
abstract class TimedWork {

    private @Nullable Connection connection;

    private boolean abandoned;

    /** Record that the caller no longer waits. */
    synchronized void markAbandoned() {
        this.abandoned = true;
    }

    synchronized boolean isAbandoned() {
        return this.abandoned;
    }

    synchronized void requireAwaited() {
        if (this.abandoned) {
            throw new CancellationException();
        }
    }

    /** Begin to use a connection, unless the work has been abandoned. */
    synchronized void attach(Connection used) {
        requireAwaited();
        this.connection = used;
    }

    synchronized void detach() {
        this.connection = null;
    }

    synchronized @Nullable Connection connection() {
        return this.connection;
    }

}
