package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.StateCommand;
import io.processhub.internal.storage.store.StateQueue;
import io.processhub.runtime.StoredState;
import io.processhub.support.FrozenTime;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the batching of state commands into map operations. */
@Tag("state")
@NullUnmarked
class StateQueueTest {

    private final List<List<StateCommand>> batches = new CopyOnWriteArrayList<>();

    private final List<CompletableFuture<Map<ChildKey, StoredState>>> responses = new CopyOnWriteArrayList<>();

    private final StateQueue<StateCommand, StoredState> queue = queue(Duration.ofMinutes(1));

    private StateQueue<StateCommand, StoredState> queue(Duration timeout) {
        return new StateQueue<>(timeout, (commands) -> {
            this.batches.add(commands);
            CompletableFuture<Map<ChildKey, StoredState>> answer = new CompletableFuture<>();
            this.responses.add(answer);
            return answer;
        });
    }

    private static StateCommand save(String child, int size) {
        return new StateCommand.Save(ChildKey.of(child), new StoredState(7, 1, 1, new byte[size]));
    }

    private static StateCommand save(String child) {
        return save(child, 10);
    }

    @Test
    void retriesOfALargeBatchShareOperations() {
        this.queue.send(save("a"));
        IntStream.range(0, 500)
            .forEach((i) -> this.queue.send(save("c" + i)).exceptionallyCompose((_) -> this.queue.send(save("c" + i))));
        respond(0);

        this.responses.get(1).completeExceptionally(new IllegalStateException("one of them"));

        assertThat(this.batches).hasSize(2 + 16);
    }

    @Test
    void aFullBatchIsNotDelayed() {
        StateQueue<StateCommand, StoredState> delayed = new StateQueue<>(Duration.ofMinutes(1),
                () -> Duration.ofHours(1), (_) -> CompletableFuture.completedFuture(Map.of()));

        assertThat(delayed.send(save("a", 300_000))).isCompleted();
    }

    @Test
    void aDelayedBatchHasTheContextClassLoaderOfItsSender() {
        ClassLoader application = new ClassLoader() {
        };
        CompletableFuture<ClassLoader> used = new CompletableFuture<>();
        StateQueue<StateCommand, StoredState> delayed = new StateQueue<>(Duration.ofMinutes(1),
                () -> Duration.ofMillis(1), (_) -> {
                    used.complete(Thread.currentThread().getContextClassLoader());
                    return CompletableFuture.completedFuture(Map.of());
                });
        Thread sender = new Thread(() -> delayed.send(save("a")).join());
        sender.setContextClassLoader(application);

        sender.start();

        assertThat(used.join()).isSameAs(application);
    }

    private void respond(int batch) {
        Map<ChildKey, StoredState> states = new HashMap<>();
        this.batches.get(batch).forEach((command) -> states.put(command.key(), command.apply(null)));
        this.responses.get(batch).complete(states);
    }

    @Test
    void commandsQueuedWhileBatchIsInFlightAreBatched() {
        CompletableFuture<StoredState> first = this.queue.send(save("a"));
        CompletableFuture<StoredState> second = this.queue.send(save("b"));
        CompletableFuture<StoredState> third = this.queue.send(save("c"));
        assertThat(this.batches).hasSize(1);
        respond(0);
        assertThat(first).isCompleted();
        assertThat(second).isNotDone();
        assertThat(this.batches.stream().map(List::size)).containsExactly(1, 2);
        respond(1);
        assertThat(second).isCompleted();
        assertThat(third).isCompleted();
        this.queue.send(save("d"));
        assertThat(this.batches).hasSize(3);
    }

    @Test
    void commandsWithinTheDelayShareTheFirstBatch() {
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        StateQueue<StateCommand, StoredState> delayed = new StateQueue<>(Duration.ofMinutes(1),
                () -> Duration.ofMillis(50), (commands) -> {
                    sizes.add(commands.size());
                    return CompletableFuture.completedFuture(Map.of());
                });
        CompletableFuture<?> both;
        try (FrozenTime _ = new FrozenTime()) {
            both = CompletableFuture.allOf(delayed.send(save("a")), delayed.send(save("b")));
        }
        both.join();
        assertThat(sizes).containsExactly(2);
    }

    @Test
    void lostResponseDelaysNextBatchOnlyUntilTimeout() {
        StateQueue<StateCommand, StoredState> shortTimeout = queue(Duration.ofMillis(100));
        CompletableFuture<StoredState> first = shortTimeout.send(save("a"));
        CompletableFuture<StoredState> second = shortTimeout.send(save("b"));
        assertThat(this.batches.getFirst()).hasSize(1);
        await().until(() -> this.responses.size() == 2);
        respond(1);
        await().until(second::isDone);
        assertThat(first).isNotDone();
        respond(0);
        assertThat(first).isCompleted();
        assertThat(this.batches).hasSize(2);
    }

    @Test
    void commandsForSameChildAreSentSequentially() {
        this.queue.send(save("a"));
        StateCommand forget = new StateCommand.Forget(ChildKey.of("b"), 1);
        CompletableFuture<StoredState> saved = this.queue.send(save("b"));
        CompletableFuture<StoredState> forgotten = this.queue.send(forget);
        respond(0);
        respond(1);
        assertThat(saved.join()).isNotNull();
        assertThat(this.batches.getLast()).containsExactly(forget);
        respond(2);
        assertThat(forgotten.join()).isNull();
    }

    @Test
    void largeStatesDoNotShareAnOperation() {
        this.queue.send(save("a"));
        for (int i = 0; i < 6; i++) {
            this.queue.send(save("large-" + i, 100_000));
        }
        respond(0);
        respond(1);
        respond(2);
        assertThat(this.batches.stream().map(List::size)).containsExactly(1, 3, 3);
    }

    @Test
    void failingCommandDoesNotFailTheRetriesOfItsBatch() {
        this.queue.send(save("a"));
        CompletableFuture<StoredState> good = this.queue.send(save("good"))
            .exceptionallyCompose((_) -> this.queue.send(save("good")));
        CompletableFuture<StoredState> bad = this.queue.send(save("bad"))
            .exceptionallyCompose((_) -> this.queue.send(save("bad")));
        respond(0);
        this.responses.get(1).completeExceptionally(new IllegalStateException("one of them"));
        assertThat(this.batches.stream().map(List::size)).containsExactly(1, 2, 1, 1);
        respond(2);
        this.responses.get(3).completeExceptionally(new IllegalStateException("bad"));
        assertThat(good).isCompleted();
        assertThat(bad).isCompletedExceptionally();
    }

}
