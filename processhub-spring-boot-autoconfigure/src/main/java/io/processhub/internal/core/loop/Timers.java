package io.processhub.internal.core.loop;

import java.time.Instant;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * A queue of scheduled actions. Actions cannot be canceled, so each must check whether it
 * is still needed. A periodic action schedules its next run first, so that a failure does
 * not end the series.
 */
public final class Timers {

    private final PriorityQueue<Timer> queue = new PriorityQueue<>(
            Comparator.comparing(Timer::at).thenComparingLong(Timer::number));

    private long count;

    private record Timer(Instant at, long number, Runnable action) {
    }

    public void at(Instant at, Runnable action) {
        this.queue.add(new Timer(at, this.count++, action));
    }

    public void runDue(Instant now, Consumer<Runnable> runner) {
        while (!this.queue.isEmpty() && !this.queue.element().at().isAfter(now)) {
            runner.accept(this.queue.remove().action());
        }
    }

    public @Nullable Instant next() {
        Timer first = this.queue.peek();
        return (first == null) ? null : first.at();
    }

}
