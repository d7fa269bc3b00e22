package io.processhub.internal.storage.jdbc.reserve;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

import io.processhub.internal.support.context.BackgroundScope;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many connections of one pool background work holds. Thread-safe.
 * <p>
 * All types share half of the pool. Beyond that, and up to four fifths, each type can
 * still get its first connection, and nested connections for one task. One task can
 * always nest, because tasks that all need a second connection would otherwise deadlock.
 * <p>
 * The urgent messages of a type count as another type, and may fill seven tenths of the
 * pool. That leaves room for the first connections of other types.
 */
final class ConnectionBudget {

    /**
     * The pool does not report every returned connection, so waiting threads take turns
     * to check.
     */
    private static final long POLL_INTERVAL = Duration.ofMillis(5).toNanos();

    private static final int MAX_POLL_FACTOR = 20;

    /**
     * A wait of this length shows that a type runs more tasks than its share can serve.
     */
    private static final long LONG_WAIT = Duration.ofMillis(50).toNanos();

    /**
     * How long a type stays exhausted after a futile wait. Its next task may need no
     * connection.
     */
    private static final long PAUSE = Duration.ofSeconds(1).toNanos();

    /** How long a futile wait explains a backlog. It outlasts the delay of a retry. */
    private static final long SHORTAGE = Duration.ofSeconds(5).toNanos();

    private final IntSupplier poolSize;

    private final List<Allocation> held = new ArrayList<>();

    private final List<Allocation> waiting = new ArrayList<>();

    private final Map<Share, Long> deniedAt = new HashMap<>();

    private record Share(String type, boolean urgent) {
    }

    /** The right to hold one connection. */
    static final class Allocation {

        private final BackgroundScope work;

        private final Share share;

        private final long requestedAt = Time.nanos();

        private final long queuedSince;

        private final CountDownLatch granted = new CountDownLatch(1);

        private boolean nested;

        private boolean fromReserve;

        private volatile BooleanSupplier returned = () -> false;

        private Allocation(BackgroundScope work) {
            this.work = work;
            this.share = new Share(work.type(), work.isUrgent());
            this.queuedSince = work.queuedSince(this.requestedAt);
        }

        /** End this permit as soon as a condition holds. */
        void endWhen(BooleanSupplier returned) {
            this.returned = returned;
        }

    }

    ConnectionBudget(IntSupplier poolSize) {
        this.poolSize = poolSize;
    }

    /**
     * Wait for a permit, and return {@code null} if there is none by the given
     * {@link Time#nanos()}.
     */
    @Nullable Allocation acquire(BackgroundScope work, long end) throws InterruptedException {
        Allocation permit = new Allocation(work);
        work.setWaiting(true);
        try {
            int queued = enqueue(permit);
            while (!permit.granted.await(
                    Math.min(end - Time.nanos(), POLL_INTERVAL * Math.min(queued, MAX_POLL_FACTOR)),
                    TimeUnit.NANOSECONDS)) {
                if (Time.hasPassed(end)) {
                    return withdraw(permit) ? null : permit;
                }
                queued = update();
            }
            return permit;
        }
        catch (InterruptedException ex) {
            release(permit);
            throw ex;
        }
        finally {
            work.setWaiting(false);
        }
    }

    private synchronized int enqueue(Allocation permit) {
        int place = this.waiting.size();
        while (place > 0 && permit.queuedSince - this.waiting.get(place - 1).queuedSince < 0) {
            place--;
        }
        this.waiting.add(place, permit);
        return update();
    }

    private synchronized boolean withdraw(Allocation permit) {
        this.deniedAt.put(permit.share, Time.nanos());
        return this.waiting.remove(permit);
    }

    synchronized void release(Allocation permit) {
        this.waiting.remove(permit);
        this.held.remove(permit);
        update();
    }

    /** Release the permit that a task has acquired last. */
    synchronized void releaseLatest(BackgroundScope work) {
        this.held.reversed().stream().filter((permit) -> permit.work == work).findFirst().ifPresent(this.held::remove);
    }

    /**
     * Pass the permits of returned connections on, and return how many threads still
     * wait.
     */
    synchronized int update() {
        this.held.removeIf((permit) -> permit.work.isClosed() || permit.returned.getAsBoolean());
        for (Iterator<Allocation> queue = this.waiting.iterator(); queue.hasNext();) {
            Allocation permit = queue.next();
            permit.nested = this.held.stream().anyMatch((other) -> other.work == permit.work);
            if (permit.nested ? mayNest(permit.work, permit.share) : hasRoom(permit.share)) {
                queue.remove();
                this.held.add(permit);
                permit.granted.countDown();
            }
        }
        return this.waiting.size();
    }

    private boolean hasRoom(Share share) {
        return fits(share, this.held.stream().noneMatch((other) -> other.share.equals(share)));
    }

    private boolean mayNest(BackgroundScope work, Share share) {
        List<Allocation> others = this.held.stream().filter((other) -> other.nested && other.work != work).toList();
        return others.isEmpty() || fits(share, others.stream().noneMatch((other) -> other.share.equals(share)));
    }

    private boolean fits(Share share, boolean firstOfType) {
        int size = this.poolSize.getAsInt();
        int shared = share.urgent() ? size * 7 / 10 : size / 2;
        return this.held.size() < Math.max(1, firstOfType ? size * 4 / 5 : shared);
    }

    /**
     * Return whether a permit may take one of the given number of reserve connections.
     */
    synchronized boolean claimReserve(Allocation permit, int connections) {
        update();
        permit.fromReserve |= this.held.stream().filter((other) -> other.fromReserve).count() < connections;
        return permit.fromReserve;
    }

    /** Return whether more tasks of a type would only wait. */
    synchronized boolean isExhausted(String type, boolean urgent) {
        return isExhausted(new Share(type, urgent), PAUSE);
    }

    /** Return whether a type has recently waited in vain, and still has no room. */
    synchronized boolean lacksConnections(String type) {
        return isExhausted(new Share(type, false), SHORTAGE) || isExhausted(new Share(type, true), SHORTAGE);
    }

    private boolean isExhausted(Share share, long maxAge) {
        update();
        long now = Time.nanos();
        this.deniedAt.entrySet().removeIf((denial) -> now - denial.getValue() > SHORTAGE || hasRoom(denial.getKey()));
        Long denied = this.deniedAt.get(share);
        return (denied != null && now - denied <= maxAge) || this.waiting.stream()
            .anyMatch((permit) -> permit.share.equals(share) && now - permit.requestedAt > LONG_WAIT);
    }

}
