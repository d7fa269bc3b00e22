package io.processhub.sample;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("project")
class FencedResultsTest {

    private static final ChildKey KEY = ChildKey.of("a");

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID();

    /** Keeps the in-memory database alive, which is dropped with its last connection. */
    private final SingleConnectionDataSource open = new SingleConnectionDataSource(this.url, true);

    private final JdbcClient jdbc = JdbcClient.create(this.open);

    private final FencedResults results = new FencedResults(this.open);

    @AfterEach
    void close() {
        this.open.destroy();
    }

    @Test
    void theFirstResultIsStored() {
        CallResult result = new CallResult(Instant.parse("2026-01-01T00:00:00Z"), 0, 12, "no answer");
        assertThat(this.results.store(KEY, 5, result)).isTrue();
        assertThat(row()).containsEntry("epoch", 5L)
            .containsEntry("status", 0)
            .containsEntry("millis", 12L)
            .containsEntry("error", "no answer");
    }

    @Test
    void sameOrLaterEpochReplacesResult() {
        store(5, 200);
        assertThat(store(5, 201)).isTrue();
        assertThat(store(6, 202)).isTrue();
        assertThat(row()).containsEntry("epoch", 6L).containsEntry("status", 202);
    }

    @Test
    void earlierEpochIsRejectedAndChangesNothing() {
        store(5, 200);
        assertThat(store(4, 500)).isFalse();
        assertThat(row()).containsEntry("epoch", 5L).containsEntry("status", 200);
    }

    @Test
    void monitorsAreFencedIndependently() {
        store(5, 200);
        assertThat(this.results.store(ChildKey.of("b"), 1, result(200))).isTrue();
    }

    @Test
    void longErrorsAreShortened() {
        assertThat(this.results.store(KEY, 1, new CallResult(Instant.EPOCH, 0, 0, "x".repeat(3000)))).isTrue();
        assertThat(row().get("error")).asString().hasSize(2000);
    }

    @Test
    void aTableThatExistsIsUsed() {
        store(5, 200);
        assertThat(new FencedResults(this.open).store(KEY, 4, result(500))).isFalse();
    }

    /** Each writer has its own connection, so the writes really race in the database. */
    @Test
    void highestEpochWinsAmongConcurrentWriters() throws Exception {
        FencedResults shared = new FencedResults(new DriverManagerDataSource(this.url));
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int round = 0; round < 100; round++) {
                ChildKey key = ChildKey.of("child-" + round);
                CountDownLatch begin = new CountDownLatch(1);
                List<Future<Boolean>> writers = IntStream.rangeClosed(1, 4).mapToObj((epoch) -> threads.submit(() -> {
                    begin.await();
                    return shared.store(key, epoch, result(200 + epoch));
                })).toList();
                begin.countDown();
                assertThat(writers.getLast().get()).isTrue();
                for (Future<Boolean> writer : writers) {
                    writer.get();
                }
                assertThat(row(key)).containsEntry("epoch", 4L).containsEntry("status", 204);
            }
        }
    }

    private boolean store(long epoch, int status) {
        return this.results.store(KEY, epoch, result(status));
    }

    private static CallResult result(int status) {
        return new CallResult(Instant.now(), status, 1, null);
    }

    private Map<String, @Nullable Object> row() {
        return row(KEY);
    }

    private Map<String, @Nullable Object> row(ChildKey key) {
        return this.jdbc.sql("select * from monitor_result where child = :child")
            .param("child", key.value())
            .query()
            .singleRow();
    }

}
