package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.util.ConcurrencyUtil;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.map.IMap;
import io.processhub.ChildKey;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.function.Executable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** What may happen to calls to a map. */
@NullUnmarked
public final class Trouble {

    private Trouble() {
    }

    /**
     * Makes calls; a member crashes amid them. Returns when all have ended, as may be.
     */
    public static void crashAmid(int calls, HazelcastInstance member, IntFunction<CompletionStage<?>> call)
            throws Exception {
        Thread crash = Thread.ofPlatform().unstarted(() -> member.getLifecycleService().terminate());
        List<CompletionStage<?>> made = new ArrayList<>();
        for (int i = 0; i < calls; i++) {
            made.add(call.apply(i));
            if (i == calls / 4) {
                crash.start();
            }
        }
        for (CompletionStage<?> one : made) {
            one.exceptionally((failure) -> null).toCompletableFuture().get(30, TimeUnit.SECONDS);
        }
        crash.join();
    }

    /** A child whose entry in a map is on a member. */
    public static ChildKey childOn(HazelcastInstance member, Function<ChildKey, ?> entry) {
        return IntStream.range(0, 1_000)
            .mapToObj((i) -> ChildKey.of("child-" + i))
            .filter((child) -> member.getPartitionService().getPartition(entry.apply(child)).getOwner().localMember())
            .findFirst()
            .orElseThrow();
    }

    /**
     * Makes calls while the partition of an entry is stuck: they do not block, and fail
     * in time.
     * @param call makes a call that has so much time
     */
    public static <K> void assertFailsInTime(IMap<K, Object> map, K entry, Function<Duration, CompletionStage<?>> call,
            String message) {
        CountDownLatch release = new CountDownLatch(1);
        map.submitToKey(entry, new Stuck<>(release));
        try {
            assertThat(call.apply(Duration.ofMinutes(1)).toCompletableFuture()).isNotDone();
            CompletableFuture<?> answer = call.apply(Duration.ofMillis(200)).toCompletableFuture();
            assertThatExceptionOfType(ExecutionException.class).isThrownBy(() -> answer.get(30, TimeUnit.SECONDS))
                .withCauseInstanceOf(TimeoutException.class)
                .withMessageContaining(message);
        }
        finally {
            release.countDown();
        }
    }

    private record Stuck<K>(CountDownLatch release) implements EntryProcessor<K, Object, Object> {

        @Override
        public Object process(Map.Entry<K, Object> entry) {
            try {
                this.release.await();
            }
            catch (InterruptedException ex) {
                Thread.currentThread().interrupt();
            }
            return null;
        }

    }

    /**
     * Hundreds of operations do without Hazelcast's default executor, which on one or two
     * processors starts a platform thread for each task.
     */
    public static void assertFewThreads(Executable operations) throws Throwable {
        Executor before = ConcurrencyUtil.getDefaultAsyncExecutor();
        AtomicInteger uses = new AtomicInteger();
        ConcurrencyUtil.setDefaultAsyncExecutor((task) -> {
            uses.incrementAndGet();
            before.execute(task);
        });
        try {
            operations.execute();
            // the cluster has some work of its own now and then
            assertThat(uses).hasValueLessThan(30);
        }
        finally {
            ConcurrencyUtil.setDefaultAsyncExecutor(before);
        }
    }

}
