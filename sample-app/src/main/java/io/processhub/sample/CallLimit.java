package io.processhub.sample;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

import org.springframework.stereotype.Component;

/**
 * Limits the number of concurrent checks on this member, because each check needs a
 * connection with buffers on both sides. The {@code sample.calls} meter counts the checks
 * in progress, and {@code sample.calls.waiting} counts the queued checks.
 */
@Component
final class CallLimit implements MeterBinder {

    /** Number of monitors per second that may run their first check immediately. */
    private static final int IMMEDIATE_STARTS_PER_SECOND = 200;

    private final int maxConcurrent;

    private final Semaphore permits;

    /**
     * The checks that are waiting for a permit. They have no threads yet, because every
     * monitor of this member can end up here when the monitored servers are slow.
     */
    private final Queue<Consumer<Permit>> waiting = new LinkedBlockingQueue<>();

    private long second;

    private int started;

    CallLimit(SampleProperties properties) {
        this.maxConcurrent = properties.callsAtOnce();
        this.permits = new Semaphore(this.maxConcurrent);
    }

    /**
     * Permission to run one check. It is released by {@link #end()}, or at the latest
     * when the check's thread ends.
     */
    interface Permit {

        void end();

    }

    /** Queue a check, which runs on a new virtual thread when a permit is available. */
    void submit(Consumer<Permit> call) {
        this.waiting.add(call);
        startNext();
    }

    private void startNext() {
        while (!this.waiting.isEmpty() && this.permits.tryAcquire()) {
            Consumer<Permit> call = this.waiting.poll();
            if (call == null) {
                this.permits.release();
            }
            else {
                Thread.ofVirtual().name("call").start(() -> runCall(call));
            }
        }
    }

    private void runCall(Consumer<Permit> call) {
        AtomicBoolean ended = new AtomicBoolean();
        Permit turn = () -> {
            if (ended.compareAndSet(false, true)) {
                this.permits.release();
                startNext();
            }
        };
        try {
            call.accept(turn);
        }
        finally {
            turn.end();
        }
    }

    /**
     * Return the delay before a monitor's first check. When many monitors start together,
     * most get a random offset within their interval, which spreads out their later
     * checks as well.
     */
    synchronized Duration initialDelay(Duration interval) {
        long now = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
        this.started = (now == this.second) ? this.started + 1 : 1;
        this.second = now;
        return (this.started <= IMMEDIATE_STARTS_PER_SECOND) ? Duration.ZERO
                : Duration.ofNanos(ThreadLocalRandom.current().nextLong(interval.toNanos()));
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("sample.calls", () -> this.maxConcurrent - this.permits.availablePermits()).register(registry);
        Gauge.builder("sample.calls.waiting", this.waiting::size).register(registry);
    }

}
