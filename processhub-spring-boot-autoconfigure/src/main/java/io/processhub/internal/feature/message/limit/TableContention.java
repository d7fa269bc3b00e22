package io.processhub.internal.feature.message.limit;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

import io.processhub.internal.cluster.transport.SharedTexts;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a distant member from losing every compare-and-set on a limit's table. After
 * repeated conflicts, it stores a request for priority beside the table. Members that
 * write often check for one occasionally, and pause until it is withdrawn or expires.
 * <p>
 * The limit itself does not depend on these requests. Methods block. This class is not
 * thread-safe.
 */
final class TableContention {

    /** The least time of conflicts before a request, and between two checks for one. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final int CONFLICTS_PER_REQUEST = 3;

    private static final int WRITES_PER_CHECK = 8;

    private static final long POLL_INTERVAL = Duration.ofMillis(20).toNanos();

    private final SharedTexts texts;

    private final String key;

    private final Members members;

    private int conflicts;

    private long firstConflict;

    private int writes;

    private long nextCheck = Time.after(INTERVAL);

    /** This member's request: the longest pause in nanoseconds, and its ID. */
    private @Nullable String request;

    TableContention(SharedTexts texts, String table, Members members) {
        this.texts = texts;
        this.key = "priority/" + table;
        this.members = members;
    }

    /** Pause before an exchange if another member has requested priority. */
    void giveWay() {
        if (this.request != null || this.writes < WRITES_PER_CHECK || !Time.hasPassed(this.nextCheck)) {
            return;
        }
        this.writes = 0;
        String other = this.texts.get(this.key);
        if (other != null) {
            awaitWithdrawal(other);
        }
        this.nextCheck = Time.after(INTERVAL);
    }

    private void awaitWithdrawal(String other) {
        String[] fields = other.split(" ", 2);
        long end = Time.nanos() + Long.parseLong(fields[0]);
        while (!Time.hasPassed(end) && this.members.present().contains(fields[1])) {
            LockSupport.parkNanos(POLL_INTERVAL);
            if (!other.equals(this.texts.get(this.key))) {
                return;
            }
        }
        this.texts.replace(this.key, other, "");
    }

    /** Record that another member has changed the table during an exchange. */
    void conflicted() {
        if (this.conflicts++ == 0) {
            this.firstConflict = Time.nanos();
        }
        Duration elapsed = Time.since(this.firstConflict);
        if (this.conflicts % CONFLICTS_PER_REQUEST == 0 && elapsed.compareTo(INTERVAL) >= 0) {
            // All others have to notice the request, and one more exchange may fail.
            Duration pause = INTERVAL.plus(elapsed.dividedBy(this.conflicts - 1L).multipliedBy(2));
            String next = pause.toNanos() + " " + this.members.self().value();
            if (this.texts.replace(this.key, null, next)) {
                this.request = next;
            }
        }
    }

    /** Record an exchange without a conflict. */
    void succeeded(boolean written) {
        this.conflicts = 0;
        this.writes += written ? 1 : 0;
        String own = this.request;
        if (own != null) {
            this.texts.replace(this.key, own, "");
            this.request = null;
        }
    }

}
