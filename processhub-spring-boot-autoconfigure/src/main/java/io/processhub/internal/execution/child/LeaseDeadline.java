package io.processhub.internal.execution.child;

import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import io.processhub.internal.support.time.MonotonicClock;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Holds the expiry time of the member's lease, after which its children must not run. The
 * time is compared with the clock on every check, so that after a JVM pause a child
 * detects the expiry even before the hub's own threads have run. Any thread may read it;
 * only one thread renews it.
 */
public final class LeaseDeadline {

    /** The expiry time if no lease is required. */
    private static final long NEVER = Long.MAX_VALUE;

    /** The interval, in nanoseconds, at which a waiting thread rechecks its condition. */
    private static final long POLL_INTERVAL = TimeUnit.MILLISECONDS.toNanos(100);

    private final MonotonicClock clock;

    private final boolean required;

    private final Duration renewalTimeout;

    private final Duration removalTimeout;

    /** The member's lease, which is this object unless it belongs to a range. */
    private final LeaseDeadline member;

    /**
     * The threads that wait for a renewal. A monitor or a latch would release them one
     * after another, and each would wait for a processor before the next could. On a slow
     * member, the last ones would resume many seconds after the renewal.
     */
    private final Set<Thread> waiters;

    private volatile long end;

    /**
     * The {@link Time#leaseNanos()} at which a range must stop even if the member's lease
     * is valid.
     */
    private volatile @Nullable Long limit;

    /**
     * Create a lease that has not been granted yet.
     * @param renewalTimeout how long a stopping child waits for an expired lease to be
     * renewed
     * @param removalTimeout the time without contact after which a member is lost
     */
    public LeaseDeadline(MonotonicClock clock, boolean required, Duration renewalTimeout, Duration removalTimeout) {
        this.removalTimeout = removalTimeout;
        this.clock = clock;
        this.required = required;
        this.renewalTimeout = renewalTimeout;
        this.end = required ? Time.leaseNanos() : NEVER;
        this.member = this;
        this.waiters = ConcurrentHashMap.newKeySet();
    }

    /** Create the lease of children that need none. */
    public LeaseDeadline(MonotonicClock clock) {
        this(clock, false, Duration.ZERO, Duration.ZERO);
    }

    /** Create the lease that the entities of one range share. */
    LeaseDeadline(LeaseDeadline member) {
        this.clock = member.clock;
        this.required = member.required;
        this.renewalTimeout = member.renewalTimeout;
        this.removalTimeout = member.removalTimeout;
        this.member = member;
        this.waiters = member.waiters;
    }

    /** Set or remove the deadline of a range. */
    public void limit(@Nullable Instant until) {
        this.limit = (until != null) ? nanosAt(until) : null;
    }

    /** Return whether the deadline of a range has passed. */
    public boolean isLimited() {
        Long deadline = this.limit;
        return deadline != null && Time.leaseNanos() - deadline >= 0;
    }

    public boolean isValid() {
        return !isExpired() && !isLimited();
    }

    public void renew(Instant until) {
        this.end = this.clock.nanosAt(until);
        if (!this.waiters.isEmpty() && !isExpired()) {
            this.waiters.forEach(LockSupport::unpark);
        }
    }

    long nanosAt(Instant instant) {
        return this.clock.nanosAt(instant);
    }

    /**
     * Return the time until the lease expires, zero if it has expired, or {@code null} if
     * no lease is required.
     */
    public @Nullable Duration remaining() {
        return this.required ? Duration.ofNanos(Math.max(0, this.member.end - Time.leaseNanos())) : null;
    }

    /** Return whether children may run only while a quorum confirms the lease. */
    public boolean isRequired() {
        return this.required;
    }

    /** Return whether the lease expired more than the given time ago. */
    public boolean hasBeenExpiredFor(Duration time) {
        return this.required && Time.leaseNanos() - this.member.end > time.toNanos();
    }

    public boolean isExpired() {
        return this.required && Time.leaseNanos() - this.member.end >= 0;
    }

    /**
     * Wait briefly for a renewal. An interrupt does not end the wait, because it says
     * nothing about the lease; the interrupt status is restored afterward.
     * @return whether the lease is valid
     */
    boolean await() {
        return this.member.await(this.renewalTimeout, () -> true);
    }

    /**
     * Wait for a renewal until the member has decided that the lease is lost.
     * @param undecided whether to keep waiting; checked periodically and after an
     * interrupt
     * @return whether the lease is valid
     */
    public boolean await(BooleanSupplier undecided) {
        // The member stops its children three leases after that timeout. Allow as much
        // again for a delay of the event loop.
        return this.member.await(this.removalTimeout.plus(this.renewalTimeout.multipliedBy(6)), undecided);
    }

    /**
     * Wait for a renewal. JVM pauses do not count toward the timeout, because the thread
     * that renews the lease was paused as well.
     */
    private boolean await(Duration longest, BooleanSupplier wanted) {
        boolean interrupted = false;
        this.waiters.add(Thread.currentThread());
        try {
            // Do not check again once the lease was valid. After a pause in between, that
            // would report a lease as lost that has merely expired again.
            for (long left = longest.toNanos(); isExpired();) {
                if (left <= 0 || !wanted.getAsBoolean()) {
                    return !isExpired();
                }
                long before = Time.leaseNanos();
                LockSupport.parkNanos(this, POLL_INTERVAL);
                interrupted |= Thread.interrupted();
                left -= Math.min(Time.leaseNanos() - before, POLL_INTERVAL);
            }
            return true;
        }
        finally {
            this.waiters.remove(Thread.currentThread());
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

}
