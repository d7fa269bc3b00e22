package io.processhub.internal.member.request;

import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("supervision")
class PendingFuturesTest {

    private final RuntimeException hubStopped = new IllegalStateException("the hub has stopped");

    private final PendingFutures<String> futures = new PendingFutures<>(Runnable::run);

    @Test
    void futureIsCompletedOnlyOnce() {
        PendingFutures.Call<String> call = this.futures.begin();
        this.futures.complete(call.number(), "yes");
        this.futures.complete(call.number(), "no");
        this.futures.failAll(this.hubStopped);
        assertThat(call.future()).isCompletedWithValue("yes");
    }

    @Test
    void failAllFailsPendingAndLaterFutures() {
        CompletableFuture<String> before = this.futures.begin().future();
        this.futures.failAll(this.hubStopped);
        assertThat(before).isCompletedExceptionally();
        assertThat(this.futures.begin().future()).isCompletedExceptionally();
    }

}
