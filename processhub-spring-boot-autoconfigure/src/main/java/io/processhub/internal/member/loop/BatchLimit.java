package io.processhub.internal.member.loop;

import java.time.Duration;

import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.support.size.Size;
import org.jspecify.annotations.Nullable;

/**
 * The number of children that one iteration of the event loop may process. A lease
 * renewal waits for several iterations of the loop, so the limit follows their duration,
 * which depends on the CPU time that the loop gets.
 */
final class BatchLimit {

    static final Size MIN = Size.of("BatchLimit.MIN", 50);

    /** Cheap checks raise the limit, and expensive starts may follow them. */
    static final Size MAX_WITH_LEASE = Size.of("BatchLimit.MAX_WITH_LEASE", 500);

    private static final int ITERATIONS_PER_LEASE = 40;

    private final long targetNanos;

    private final int max;

    private int value;

    /** Create a limit. It stays at its maximum if there is no lease. */
    BatchLimit(@Nullable Duration lease) {
        this.targetNanos = (lease != null) ? lease.toNanos() / ITERATIONS_PER_LEASE : Long.MAX_VALUE;
        this.value = (lease != null) ? MIN.get() : Outbox.BATCH.get();
        this.max = (lease != null) ? MAX_WITH_LEASE.get() : Outbox.BATCH.get();
    }

    int get() {
        return this.value;
    }

    /**
     * Adapt to an iteration. Only one that left work behind shows that a higher limit is
     * affordable.
     */
    void record(long nanos, boolean backlog) {
        if (nanos > this.targetNanos) {
            this.value = (int) Math.max(MIN.get(), this.value * this.targetNanos / nanos);
        }
        else if (backlog) {
            this.value = Math.min(this.max, this.value + MIN.get());
        }
    }

}
