package io.processhub.internal.store.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

import io.processhub.internal.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the idle transaction timeout that PostgreSQL gives each of the application's
 * connections. If it is short enough, a transaction needs no round trip to set the hub's.
 * Thread-safe.
 */
final class OwnIdleTimeouts {

    /** An administrator or the application can change the timeout of a session. */
    private static final long MAX_AGE = Duration.ofMinutes(1).toNanos();

    private final Map<Connection, Seen> timeouts = Collections.synchronizedMap(new WeakHashMap<>());

    private record Seen(Duration timeout, long at) {
    }

    /** Return a connection's timeout, if it is known to be at most this long. */
    @Nullable Duration find(Connection connection, Duration limit) throws SQLException {
        Seen seen = this.timeouts.get(ServerSessions.physical(connection));
        return (seen != null && Time.nanos() - seen.at() < MAX_AGE && seen.timeout().compareTo(limit) <= 0)
                ? seen.timeout() : null;
    }

    void record(Connection connection, Duration timeout) throws SQLException {
        this.timeouts.put(ServerSessions.physical(connection), new Seen(timeout, Time.nanos()));
    }

}
