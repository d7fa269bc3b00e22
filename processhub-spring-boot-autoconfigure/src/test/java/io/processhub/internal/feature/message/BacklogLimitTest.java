package io.processhub.internal.feature.message;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("messages")
class BacklogLimitTest {

    private static final ChildKey RECEIVER = ChildKey.of("r");

    private final AtomicInteger stored = new AtomicInteger();

    private final Queue<Thread> queries = new ConcurrentLinkedQueue<>();

    private final BacklogLimit limit = new BacklogLimit(1000, (_) -> {
        this.queries.add(Thread.currentThread());
        return this.stored.get();
    });

    @Test
    void messagesToManyReceiversCauseNoQuery() {
        assertThat(IntStream.range(0, 30_000)).allMatch((i) -> this.limit.admit(ChildKey.of("r" + i)));
        assertThat(this.queries).isEmpty();
    }

    @Test
    void receiverThatKeepsUpIsNeverFull() {
        assertThat(IntStream.range(0, 5000)).allMatch((_) -> this.limit.admit(RECEIVER));
    }

    @Test
    void backlogOfOtherSendersIsCountedInTheBackgroundAndEnds() {
        this.stored.set(1000);
        IntStream.range(0, 10).forEach((_) -> this.limit.admit(RECEIVER));
        await().until(() -> !this.queries.isEmpty());
        assertThat(this.queries).doesNotContain(Thread.currentThread());
        await().until(() -> !this.limit.admit(RECEIVER));
        this.stored.set(0);
        await().until(() -> this.limit.admit(RECEIVER));
    }

}
