package io.processhub.internal.message;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

import io.processhub.MemberId;
import io.processhub.internal.protocol.Allowance;
import io.processhub.internal.runtime.SharedTexts;
import io.processhub.internal.time.Time;
import io.processhub.support.TestApplications;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@NullUnmarked
class PermitsTest {

    private static final Allowance ONE = new Allowance(1, 0);

    private final CompletableFuture<ConcurrentMap<String, String>> tables = new CompletableFuture<>();

    private final Permits permits = new Permits(
            new Members(new MemberId("a#1"), List::of, () -> true, (_) -> null, null, () -> true, () -> false, null),
            SharedTexts.of(this.tables::join));

    @AfterEach
    void close() {
        this.permits.close();
        this.tables.complete(new ConcurrentHashMap<>());
    }

    @Test
    void aReceiversThreadDoesNotWaitForAnUnresponsiveTable() {
        assertThat(CompletableFuture.supplyAsync(
                () -> this.permits.tryAcquire("limit", "", ONE, Time.after(Duration.ofMillis(50))),
                Thread::startVirtualThread))
            .succeedsWithin(TestApplications.LONG)
            .isNull();

        this.tables.complete(new ConcurrentHashMap<>());

        assertThat(this.permits.acquire("limit", "", ONE, Time.after(TestApplications.LONG))).isNotNull();
    }

}
