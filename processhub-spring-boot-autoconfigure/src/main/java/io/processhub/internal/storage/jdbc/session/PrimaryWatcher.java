package io.processhub.internal.storage.jdbc.session;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

import javax.sql.DataSource;

import io.processhub.internal.storage.jdbc.session.PrimaryServer.Tracked;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.jdbc.support.JdbcUtils;

/**
 * Checks on a connection of its own that a server is still the primary, so that busy
 * connections need not. It regularly opens a new connection, because a primary that was
 * cut off from its standby does not know that it has been replaced. It runs only while
 * the hub uses the database.
 * <p>
 * The arbiter's reads make the same check. While they succeed promptly, their connection
 * is a <em>witness</em>, and this class sends no query. Thread-safe; no method waits for
 * a query.
 */
final class PrimaryWatcher {

    private static final Logger log = EscapingLogger.of(PrimaryWatcher.class);

    static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    /** How often a new connection checks where the database's name leads. */
    static final Duration PROBE_INTERVAL = Duration.ofSeconds(10);

    /** The default of HikariCP, beyond which the application's own pool fails too. */
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(30);

    /** On a slower database, only the watcher's own query measures the latency. */
    private static final Duration PROMPT = Duration.ofMillis(100);

    private final PrimaryServer primary;

    /** The thread that is opening the next connection. */
    private @Nullable Thread login;

    private long loginAt = Time.nanos();

    private long nextLogin = this.loginAt;

    private long usedAt = this.loginAt;

    private @Nullable Tracked current;

    /** When the current connection's response is late, if it is waiting for one. */
    private @Nullable Long lateAt;

    /** Whether the current connection has been late, and has not responded since. */
    private boolean suspect;

    private @Nullable Tracked witness;

    /** When the last prompt check of the witness was sent. */
    private long witnessedAt;

    private volatile long responses;

    private long countedAt = this.loginAt;

    private volatile Duration latency = Duration.ZERO;

    PrimaryWatcher(PrimaryServer primary) {
        this.primary = primary;
    }

    /**
     * Record that the hub uses the database, and open a new connection if that is due.
     */
    synchronized void watch(DataSource driver) {
        this.usedAt = Time.nanos();
        if (this.login != null && Time.since(this.loginAt).compareTo(LOGIN_TIMEOUT) > 0) {
            this.login.interrupt();
            this.login = null;
        }
        boolean late = this.lateAt != null && Time.hasPassed(this.lateAt);
        if (this.login == null && (late || Time.hasPassed(this.nextLogin))) {
            this.suspect |= late;
            this.lateAt = null;
            this.loginAt = Time.nanos();
            this.login = Threads.virtual("processhub-primary-check").start(() -> run(driver));
        }
    }

    /** Close the connection, until the hub uses the database again. */
    void stop() {
        Connection last;
        synchronized (this) {
            last = replace(null);
            this.login = null;
            this.nextLogin = Time.nanos();
        }
        JdbcUtils.closeConnection(last);
    }

    /** A late connection counts only until the attempt to replace it has failed. */
    synchronized boolean covers(String server) {
        return this.current != null && this.current.server().equals(server) && (!this.suspect || this.login != null);
    }

    /** Record that another connection has just found its server to be the primary. */
    synchronized void witnessed(Tracked other, long sentAt) {
        Duration duration = Time.since(sentAt);
        if (duration.compareTo(PROMPT) < 0 && covers(other.server())) {
            this.witness = other;
            this.witnessedAt = sentAt;
            this.latency = duration;
            // More frequent responses would presume other connections dead sooner.
            if (Time.since(this.countedAt).plus(PROMPT).compareTo(CHECK_INTERVAL) >= 0) {
                countResponse();
            }
        }
    }

    /** Return the witness of a server, unless its next check is overdue. */
    synchronized @Nullable Tracked witnessOf(String server) {
        return (this.witness != null && this.witness.server().equals(server)
                && Time.since(this.witnessedAt).compareTo(CHECK_INTERVAL) < 0) ? this.witness : null;
    }

    private synchronized Duration untilNextCheck(Tracked tracked) {
        return (tracked.equals(this.current) && witnessOf(tracked.server()) != null)
                ? CHECK_INTERVAL.minus(Time.since(this.witnessedAt)) : Duration.ZERO;
    }

    private synchronized void countResponse() {
        this.countedAt = Time.nanos();
        this.responses++;
    }

    /** Return how often the server has responded, at most about twice a second. */
    long responses() {
        return this.responses;
    }

    /** Return how long the last response took. */
    Duration latency() {
        return this.latency;
    }

    private void run(DataSource driver) {
        Tracked tracked = null;
        try (Connection connection = driver.getConnection()) {
            connection.setAutoCommit(true);
            long begin = Time.nanos();
            tracked = this.primary.track(connection);
            connection.setNetworkTimeout(Runnable::run, (int) PROBE_INTERVAL.toMillis());
            JdbcUtils.closeConnection(takeOver(tracked));
            while (responded(tracked, begin)) {
                for (Duration wait = CHECK_INTERVAL; wait.isPositive(); wait = untilNextCheck(tracked)) {
                    Thread.sleep(wait);
                }
                begin = Time.nanos();
                if (expectResponse(tracked)) {
                    tracked.check();
                }
            }
        }
        catch (SQLException | InterruptedException | RuntimeException ex) {
            log.debug("Failed to check the database server; its connections check it themselves.", ex);
        }
        finally {
            ended(tracked);
        }
    }

    private synchronized @Nullable Connection takeOver(Tracked next) {
        return endLogin() ? replace(next) : null;
    }

    /**
     * Return the previous connection if it is idle. Otherwise its thread closes it after
     * the response or the network timeout. The server would count an abort as an error.
     */
    private @Nullable Connection replace(@Nullable Tracked next) {
        Tracked previous = this.current;
        this.current = next;
        return (previous != null && this.lateAt == null && !this.suspect) ? previous.connection() : null;
    }

    private boolean endLogin() {
        boolean latest = Thread.currentThread().equals(this.login);
        if (latest) {
            this.login = null;
            this.nextLogin = Time.after(PROBE_INTERVAL);
        }
        return latest;
    }

    private synchronized boolean expectResponse(Tracked tracked) {
        if (tracked.equals(this.current)) {
            this.lateAt = Time.after(CHECK_INTERVAL.plus(this.latency).multipliedBy(2));
        }
        return tracked.equals(this.current);
    }

    /** Record a response, and return whether to continue with this connection. */
    private synchronized boolean responded(Tracked tracked, long sentAt) {
        if (!tracked.equals(this.current)) {
            return false;
        }
        this.suspect = false;
        this.lateAt = null;
        this.latency = Time.since(sentAt);
        countResponse();
        return Time.since(this.usedAt).compareTo(PROBE_INTERVAL) < 0;
    }

    private synchronized void ended(@Nullable Tracked tracked) {
        if (!endLogin() && tracked != null && tracked.equals(this.current)) {
            this.current = null;
            this.lateAt = null;
            this.nextLogin = Time.after(CHECK_INTERVAL);
        }
    }

}
