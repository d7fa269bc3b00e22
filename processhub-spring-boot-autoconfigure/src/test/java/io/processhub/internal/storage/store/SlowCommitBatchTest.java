package io.processhub.internal.storage.store;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.ChildKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the batches for a store whose commits are slow although its reads are not. */
@Tag("state")
@Tag("database")
@Tag("variation")
class SlowCommitBatchTest {

    private final List<Batch> batches = new CopyOnWriteArrayList<>();

    private final AtomicInteger turns = new AtomicInteger();

    private final StateQueue<Write, String> queue = new StateQueue<>(Duration.ofSeconds(5), () -> {
        this.turns.incrementAndGet();
        return Duration.ZERO;
    }, (writes) -> {
        Batch batch = new Batch(writes, new CompletableFuture<>());
        this.batches.add(batch);
        return batch.response();
    });

    @Test
    void writeThatFollowsASlowCommitJoinsTheNextBatch() {
        Write busy = new Write(ChildKey.of("busy"));
        Write other = new Write(ChildKey.of("other"));
        var _ = this.queue.send(busy);
        // This batch is sent when the first one has proved to be slow.
        var _ = this.queue.send(new Write(ChildKey.of("overtaking")));
        await().until(() -> this.batches.size() == 2);
        this.batches.get(1).response().complete(Map.of());
        await().until(() -> this.turns.get() == 3);
        this.batches.get(0).response().complete(Map.of());

        var _ = this.queue.send(other);
        var _ = this.queue.send(busy);

        await().until(() -> this.batches.size() > 2);
        assertThat(this.batches.get(2).writes()).containsExactly(other, busy);
    }

    private record Write(ChildKey key) implements StateQueue.Command {
    }

    private record Batch(List<Write> writes, CompletableFuture<Map<ChildKey, String>> response) {
    }

}
