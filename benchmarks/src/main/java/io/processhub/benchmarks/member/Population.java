package io.processhub.benchmarks.member;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** The console commands that activate many entities, and keep calling a few of them. */
public final class Population {

    private static final AtomicLong ACTIVATIONS = new AtomicLong();

    /** Spaces the calls of the background load, which makes at most 250 a second. */
    private static final long SPACING_NANOS = Duration.ofMillis(4).toNanos();

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Callers.Call deposit;

    private final AtomicLong calls = new AtomicLong();

    private final AtomicLong failures = new AtomicLong();

    private final AtomicLong longestMicros = new AtomicLong();

    private List<Thread> callers = List.of();

    private volatile boolean loading;

    public Population(Callers.Call deposit) {
        this.deposit = deposit;
    }

    /**
     * Count an activation. Constructors call this, because a lifecycle callback would
     * make a type reactivate eagerly.
     */
    public static void activated() {
        ACTIVATIONS.incrementAndGet();
    }

    /**
     * Register {@code visit FIRST COUNT CALLERS}, {@code load COUNT}, {@code unload} and
     * {@code activations}. Both {@code visit} and {@code unload} return the number of
     * calls, the number of failures, and the longest time that an entity took to answer,
     * in microseconds and including retries.
     */
    public void offer(Console console) {
        console
            .on("visit",
                    (words) -> visit(Integer.parseInt(words.get(0)), Integer.parseInt(words.get(1)),
                            Integer.parseInt(words.get(2))))
            .on("load", (words) -> load(Integer.parseInt(words.getFirst())))
            .on("unload", (_) -> finish())
            .on("activations", (_) -> ACTIVATIONS.get());
    }

    private String visit(int first, int count, int threads) throws InterruptedException {
        AtomicInteger next = new AtomicInteger(first);
        start(threads, (_) -> {
            for (int id = next.getAndIncrement(); id < first + count; id = next.getAndIncrement()) {
                if (id % 10_000 == 0) {
                    System.err.println(Instant.now() + " Calling entity " + id);
                }
                call(id);
            }
        });
        return finish();
    }

    private int load(int count) {
        this.loading = true;
        start(count, (id) -> {
            LockSupport.parkNanos(id * SPACING_NANOS);
            while (this.loading) {
                call(id);
                LockSupport.parkNanos(count * SPACING_NANOS);
            }
        });
        return count;
    }

    private void start(int threads, IntConsumer work) {
        this.callers = IntStream.range(0, threads)
            .mapToObj((i) -> Thread.startVirtualThread(() -> work.accept(i)))
            .toList();
    }

    private String finish() throws InterruptedException {
        this.loading = false;
        for (Thread caller : this.callers) {
            caller.join();
        }
        long longest = this.longestMicros.getAndSet(0);
        if (longest >= TIMEOUT.toNanos() / 1000) {
            throw new IllegalStateException("An entity did not answer within " + TIMEOUT);
        }
        return this.calls.getAndSet(0) + " " + this.failures.getAndSet(0) + " " + longest;
    }

    private void call(int id) {
        long began = Journal.now();
        boolean answered = false;
        while (!answered && this.longestMicros.get() < TIMEOUT.toNanos() / 1000) {
            this.calls.incrementAndGet();
            try {
                this.deposit.to("e" + id);
                answered = true;
            }
            catch (Exception ex) {
                if (this.failures.incrementAndGet() <= 10) {
                    System.err.println("A call failed: " + ex);
                }
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            }
            this.longestMicros.accumulateAndGet(Journal.now() - began, Math::max);
        }
    }

}
