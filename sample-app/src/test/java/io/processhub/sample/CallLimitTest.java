package io.processhub.sample;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("project")
class CallLimitTest {

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    private final CallLimit limit = new CallLimit(new SampleProperties(false, Duration.ofSeconds(1),
            Duration.ofSeconds(1), Duration.ofSeconds(1), 1, null, true));

    private double meter(String name) {
        return this.meters.get(name).gauge().value();
    }

    @Test
    void excessCallsAreQueuedInOrderAndCounted() {
        this.limit.bindTo(this.meters);
        CompletableFuture<Void> answer = new CompletableFuture<>();
        this.limit.submit((turn) -> answer.join());
        List<Integer> all = IntStream.range(0, 1000).boxed().toList();
        Queue<Integer> called = new ConcurrentLinkedQueue<>();
        all.forEach((number) -> this.limit.submit((turn) -> called.add(number)));
        assertThat(meter("sample.calls")).isEqualTo(1);
        assertThat(meter("sample.calls.waiting")).isEqualTo(1000);
        answer.complete(null);
        await().until(() -> called.size() == 1000 && meter("sample.calls") == 0);
        assertThat(called).containsExactlyElementsOf(all);
    }

    @Test
    void permitReleasedEarlyUnblocksNextCallAndIsReleasedOnlyOnce() throws InterruptedException {
        this.limit.bindTo(this.meters);
        CompletableFuture<Thread> first = new CompletableFuture<>();
        CompletableFuture<Thread> second = new CompletableFuture<>();
        this.limit.submit((turn) -> {
            turn.end();
            second.join();
            first.complete(Thread.currentThread());
        });
        this.limit.submit((turn) -> second.complete(Thread.currentThread()));
        await().until(first::isDone);
        first.join().join();
        second.join().join();
        assertThat(meter("sample.calls")).isZero();
    }

    @Test
    void firstCallsOfManyAreSpreadOverTheInterval() {
        Duration interval = Duration.ofHours(1);
        List<Duration> late = Stream.generate(() -> this.limit.initialDelay(interval))
            .limit(2000)
            .filter(Duration::isPositive)
            .toList();
        assertThat(late).hasSizeGreaterThan(1000).allMatch((delay) -> delay.compareTo(interval) < 0);
        assertThat(late.stream().filter((delay) -> delay.toMinutes() < 30).count()).isBetween(late.size() / 3L,
                late.size() * 2L / 3);
    }

}
