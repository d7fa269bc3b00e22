package io.processhub.internal.execution.call;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Simulates children that start one call per millisecond, in order, and skip the expired
 * ones.
 */
@Tag("calls")
class LoadSheddingTest {

    private static final long MILLI = 1_000_000;

    private static final long TIMEOUT = 10_000;

    private final LoadShedding shedding = new LoadShedding(0, 100_000);

    private final Queue<Call> waiting = new ArrayDeque<>();

    private final Queue<Map.Entry<Long, Call>> running = new PriorityQueue<>(Map.Entry.comparingByKey());

    private LongSupplier duration = () -> 50;

    private int children = 100_000;

    private LongSupplier thread = () -> 1;

    private long now;

    private int completed;

    private int rejected;

    private record Call(long deadline, LongConsumer end) {
    }

    private boolean call(String child) {
        LongConsumer end = this.shedding.admit(ChildKey.of(child), this.thread.getAsLong(), this.now * MILLI,
                TIMEOUT * MILLI);
        this.rejected += (end == null) ? 1 : 0;
        return end != null && this.waiting.add(new Call(this.now + TIMEOUT, end));
    }

    private void run(int seconds, int arrivals, boolean available) {
        for (int i = 0; i < seconds * 1000; i++, this.now++) {
            IntStream.range(0, arrivals).forEach((n) -> call("c" + (this.now * arrivals + n) % this.children));
            while (!this.waiting.isEmpty() && this.waiting.element().deadline() <= this.now) {
                this.waiting.remove().end().accept(this.now * MILLI);
            }
            if (available && !this.waiting.isEmpty()) {
                Call call = this.waiting.remove();
                this.running.add(Map.entry(Math.min(call.deadline(), this.now + this.duration.getAsLong()), call));
            }
            while (!this.running.isEmpty() && this.running.element().getKey() <= this.now) {
                Call call = this.running.remove().getValue();
                call.end().accept(this.now * MILLI);
                this.completed += (this.now < call.deadline()) ? 1 : 0;
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = { 2, 5, 20 })
    void overloadKeepsTheRateAndLeavesNoBacklog(int factor) {
        run(60, factor, true);
        assertThat(this.completed).isGreaterThan(48_000);
        run(2, 0, true);
        assertThat(this.waiting).isEmpty();
        assertThat(IntStream.range(0, 5000)).allMatch((_) -> call("burst"));
    }

    @Test
    void onlyCallsWithTheirOwnThreadsAreLimitedAtOnce() {
        run(1, 110, false);
        assertThat(this.rejected).isZero();
        this.thread = new AtomicLong(1)::incrementAndGet;
        run(1, 110, false);
        // The first thread counts once.
        assertThat(this.rejected).isEqualTo(10_001 - LoadShedding.MIN_PENDING);
    }

    @Test
    void busyChildDoesNotDisplaceAnother() {
        this.children = 1;
        run(30, 5, true);
        assertThat(this.rejected).isPositive();
        assertThat(IntStream.range(0, 50)).allMatch((i) -> call("other" + i));
    }

    @ParameterizedTest
    @CsvSource({ "4, 3, true", "8, 1, false" })
    void burstOrOutageWithinTheTimeoutRejectsNothing(int seconds, int arrivals, boolean available) {
        run(seconds, arrivals, available);
        run(20, 1, true);
        assertThat(this.rejected).isZero();
    }

    @ParameterizedTest
    @CsvSource({ "8000, 8001", "0, 60000" })
    void slowMethodsAndLongPollsAreNotRejected(long shortest, long longest) {
        Random random = new Random(1);
        this.duration = () -> random.nextLong(shortest, longest);
        run(60, 1, true);
        assertThat(this.rejected).isZero();
    }

    @ParameterizedTest
    @CsvSource({ "2600, 8000", "3000, 9000", "4000, 8000" })
    void methodThatHasBecomeSlowerRegainsItsRate(long shortest, long longest) {
        this.duration = () -> 200;
        run(5, 1, true);
        Random random = new Random(1);
        this.duration = () -> random.nextLong(shortest, longest);
        run(180, 1, true);
        this.rejected = 0;
        run(20, 1, true);
        assertThat(this.rejected).isZero();
    }

}
