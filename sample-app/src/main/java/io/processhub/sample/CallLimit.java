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
 * Keeps the monitors of a member from calling all at the same moment: each call is a
 * connection, with buffers on both sides. Those that call and those that wait for their
 * turn are counted by the meters {@code sample.calls} and {@code sample.calls.waiting}.
 */
@Component
final class CallLimit implements MeterBinder {

    /** So many monitors that start in the same second call at once. */
    private static final int PROMPT = 200;

    private final int most;

    private final Semaphore turns;

    /** Without threads: when targets are slow, all monitors of a member wait here. */
    private final Queue<Consumer<Turn>> waiting = new LinkedBlockingQueue<>();

    private long second;

    private int started;

    CallLimit(SampleProperties properties) {
        this.most = properties.callsAtOnce();
        this.turns = new Semaphore(this.most);
    }

    /** Somebody's turn to call. It ends with its thread at the latest. */
    interface Turn {

        void end();

    }

    /** Has a call made when it is its turn, on a thread that ends with it. */
    void submit(Consumer<Turn> call) {
        this.waiting.add(call);
        startNext();
    }

    private void startNext() {
        while (!this.waiting.isEmpty() && this.turns.tryAcquire()) {
            Consumer<Turn> call = this.waiting.poll();
            if (call == null) {
                this.turns.release();
            }
            else {
                Thread.ofVirtual().name("call").start(() -> make(call));
            }
        }
    }

    private void make(Consumer<Turn> call) {
        AtomicBoolean ended = new AtomicBoolean();
        Turn turn = () -> {
            if (ended.compareAndSet(false, true)) {
                this.turns.release();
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
     * How long a monitor waits before its first call: of many that start together, most
     * have some moment within their interval, and keep it.
     */
    synchronized Duration delayOfFirst(Duration interval) {
        long now = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
        this.started = (now == this.second) ? this.started + 1 : 1;
        this.second = now;
        return (this.started <= PROMPT) ? Duration.ZERO
                : Duration.ofNanos(ThreadLocalRandom.current().nextLong(interval.toNanos()));
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("sample.calls", () -> this.most - this.turns.availablePermits()).register(registry);
        Gauge.builder("sample.calls.waiting", this.waiting::size).register(registry);
    }

}
