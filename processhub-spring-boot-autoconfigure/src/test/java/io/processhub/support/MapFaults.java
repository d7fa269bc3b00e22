package io.processhub.support;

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
import static org.awaitility.Awaitility.await;

/** Fault injection and assertions for calls to a Hazelcast map. */
@NullUnmarked
public final class MapFaults {

    private MapFaults() {
    }

    /**
     * Crash a member during a series of calls, and wait until every call has succeeded or
     * failed.
     */
    public static void crashDuringCalls(int calls, HazelcastInstance member, IntFunction<CompletionStage<?>> call)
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
            one.exceptionally((failure) -> null)
                .toCompletableFuture()
                .get(TestApplications.LONG.toSeconds(), TimeUnit.SECONDS);
        }
        crash.join();
    }

    /** Find a child whose map entry is owned by the given member. */
    public static ChildKey childOn(HazelcastInstance member, Function<ChildKey, ?> entry) {
        return IntStream.range(0, 1_000)
            .mapToObj((i) -> ChildKey.of("child-" + i))
            .filter((child) -> member.getPartitionService().getPartition(entry.apply(child)).getOwner().localMember())
            .findFirst()
            .orElseThrow();
    }

    /**
     * Assert that calls do not block and that they time out while the entry's partition
     * thread is blocked.
     * @param call makes a call with the given timeout
     */
    public static <K> void assertTimesOut(IMap<K, Object> map, K entry, Function<Duration, CompletionStage<?>> call,
            String message) {
        whileBlocked(map, entry, () -> {
            assertThat(call.apply(Duration.ofMinutes(1)).toCompletableFuture()).isNotDone();
            CompletableFuture<?> answer = call.apply(Duration.ofMillis(200)).toCompletableFuture();
            assertThatExceptionOfType(ExecutionException.class).isThrownBy(() -> answer.get(30, TimeUnit.SECONDS))
                .withCauseInstanceOf(TimeoutException.class)
                .withMessageContaining(message);
        });
    }

    /** Run an action while the partition thread of a local entry is blocked. */
    public static <K> void whileBlocked(IMap<K, Object> map, K entry, Runnable action) {
        CountDownLatch release = new CountDownLatch(1);
        CountDownLatch blocked = new CountDownLatch(1);
        map.submitToKey(entry, new Stuck<>(blocked, release));
        try {
            await("the partition thread is blocked").until(() -> blocked.getCount() == 0);
            action.run();
        }
        finally {
            release.countDown();
        }
    }

    private record Stuck<K>(CountDownLatch blocked,
            CountDownLatch release) implements EntryProcessor<K, Object, Object> {

        @Override
        public Object process(Map.Entry<K, Object> entry) {
            try {
                this.blocked.countDown();
                this.release.await();
            }
            catch (InterruptedException ex) {
                Thread.currentThread().interrupt();
            }
            return null;
        }

    }

    /**
     * Assert that the operations avoid Hazelcast's default executor, which starts a
     * platform thread per task on machines with one or two processors.
     */
    public static void assertAvoidsDefaultExecutor(Executable operations) throws Throwable {
        Executor before = ConcurrencyUtil.getDefaultAsyncExecutor();
        AtomicInteger uses = new AtomicInteger();
        ConcurrencyUtil.setDefaultAsyncExecutor((task) -> {
            uses.incrementAndGet();
            before.execute(task);
        });
        try {
            operations.execute();
            // Allow for the cluster's own occasional background tasks.
            assertThat(uses).hasValueLessThan(30);
        }
        finally {
            ConcurrencyUtil.setDefaultAsyncExecutor(before);
        }
    }

}
