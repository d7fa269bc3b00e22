package io.processhub.internal.execution.query;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.StartOptions;
import io.processhub.support.Counters;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** 1,000 children each publish 50 values a second, and each has a slow watcher. */
@Tag("watches")
@Tag("long")
class ProgressLoadClusterTest {

    private static final int CHILDREN = 1000;

    private static final int PER_SECOND = 50;

    private static final String TEXT = "x".repeat(500);

    private static final CountDownLatch begin = new CountDownLatch(1);

    private final AtomicIntegerArray received = new AtomicIntegerArray(CHILDREN);

    @Test
    void progressUsesNeitherTheDatabaseNorAGrowingHeap() throws InterruptedException {
        try (TestApplications cluster = TestApplications.withPreset(H2Databases.url())) {
            List<ProcessHubTemplate> hubs = cluster.startAll(2, Application.class);
            List<ChildSpec> specs = IntStream.range(0, CHILDREN)
                .mapToObj((i) -> ChildSpec.of("writer-" + i, "writer", null))
                .toList();
            assertThat(hubs.getFirst().startAll(specs, StartOptions.defaults()).join().isOk()).isTrue();
            JdbcTemplate jdbc = cluster.jdbc();
            jdbc.execute("set query_statistics_max_entries 10000");
            jdbc.execute("set query_statistics true");
            // The members' own polls continue in any case, so measure their rate first.
            Thread.sleep(Duration.ofSeconds(5));
            long beforeRest = statements(jdbc);
            Thread.sleep(Duration.ofSeconds(10));
            long before = statements(jdbc);
            double atRest = (before - beforeRest) / 10.0;

            long start = System.nanoTime();
            IntStream.range(0, CHILDREN).forEach((i) -> watchSlowly(hubs.get(i % 2), i));
            begin.countDown();
            awaitValuesOfSecond(5);
            long heap = usedHeap();
            awaitValuesOfSecond(35);
            // The values of these 30 seconds have 750 MB.
            assertThat(usedHeap() - heap).isLessThan(20L << 20);
            double seconds = (System.nanoTime() - start) / 1e9;
            assertThat((statements(jdbc) - before) / seconds).isLessThan(1.25 * atRest + 5);
        }
    }

    private void watchSlowly(ProcessHubTemplate hub, int child) {
        hub.watchProgress("writer-" + child, Draft.class, (update) -> {
            update.ifPresent((progress) -> this.received.set(child, progress.value().number()));
            Thread.sleep(Duration.ofSeconds(1));
        });
    }

    private void awaitValuesOfSecond(int second) {
        await().until(() -> IntStream.range(0, CHILDREN).allMatch((i) -> this.received.get(i) >= second * PER_SECOND));
    }

    private static long statements(JdbcTemplate jdbc) {
        return jdbc.queryForObject("select coalesce(sum(execution_count), 0) from information_schema.query_statistics",
                Long.class);
    }

    /** Excludes what the children have allocated since the collection. */
    private static long usedHeap() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans()
            .stream()
            .filter((pool) -> pool.getCollectionUsage() != null)
            .mapToLong((pool) -> pool.getCollectionUsage().getUsed())
            .sum();
    }

    record Draft(int number, String text) {
    }

    @HubProcess("writer")
    static class DraftWriter implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            begin.await();
            long start = System.nanoTime();
            for (int number = 1; child.isActive(); number++) {
                child.currentWork().publishProgress(new Draft(number, TEXT + number));
                TimeUnit.NANOSECONDS.sleep(start + number * 1_000_000_000L / PER_SECOND - System.nanoTime());
            }
        }

    }

    @Import(DraftWriter.class)
    static class Application extends Counters.Worker {

    }

}
