package io.processhub.internal.hub;

import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PendingFuturesTest {

    private final RuntimeException gone = new IllegalStateException("the hub has stopped");

    private final PendingFutures<String> answers = new PendingFutures<>(Runnable::run);

    @Test
    void futureIsCompletedOnlyOnce() {
        PendingFutures.Call<String> call = this.answers.begin();
        this.answers.complete(call.number(), "yes");
        this.answers.complete(call.number(), "no");
        this.answers.failAll(this.gone);
        assertThat(call.future()).isCompletedWithValue("yes");
    }

    @Test
    void failAllFailsPendingAndLaterFutures() {
        CompletableFuture<String> before = this.answers.begin().future();
        this.answers.failAll(this.gone);
        assertThat(before).isCompletedExceptionally();
        assertThat(this.answers.begin().future()).isCompletedExceptionally();
    }

}
