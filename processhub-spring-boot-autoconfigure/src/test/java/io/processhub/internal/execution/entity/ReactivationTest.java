package io.processhub.internal.execution.entity;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.support.background.BackgroundWork;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("entities")
class ReactivationTest {

    @Test
    void aRequestIsNotLostBehindAnObsoleteOne() {
        CompletableFuture<@Nullable Object> response = new CompletableFuture<>();
        Set<ChildKey> called = ConcurrentHashMap.newKeySet();
        Reactivation reactivation = new Reactivation(new BackgroundWork(() -> false), (key, _, _, _) -> {
            called.add(key);
            return response;
        });
        // These fill the queue until the response arrives.
        IntStream.range(0, 1000).forEach((i) -> reactivation.request(EntityKeys.of("wallet", "w" + i), () -> true));
        ChildKey obsolete = EntityKeys.of("wallet", "bob");
        ChildKey wanted = EntityKeys.of("wallet", "ann");

        reactivation.request(obsolete, () -> false);
        reactivation.request(wanted, () -> false);
        reactivation.request(wanted, () -> true);
        response.complete(null);

        await().until(() -> called.contains(wanted));
        assertThat(called).doesNotContain(obsolete);
    }

    @Test
    void aDeletionWithdrawsOnlyEarlierRequests() {
        CompletableFuture<@Nullable Object> response = new CompletableFuture<>();
        Set<ChildKey> called = ConcurrentHashMap.newKeySet();
        Reactivation reactivation = new Reactivation(new BackgroundWork(() -> false), (key, _, _, _) -> {
            called.add(key);
            return response;
        });
        IntStream.range(0, 1000).forEach((i) -> reactivation.request(EntityKeys.of("wallet", "w" + i), () -> true));
        ChildKey deleted = EntityKeys.of("wallet", "bob");
        ChildKey recreated = EntityKeys.of("wallet", "ann");

        reactivation.request(deleted, () -> true);
        reactivation.request(recreated, () -> true);
        reactivation.cancel(deleted);
        reactivation.cancel(recreated);
        reactivation.request(recreated, () -> true);
        response.complete(null);

        await().until(() -> called.contains(recreated));
        assertThat(called).doesNotContain(deleted);
    }

    @Test
    void aRequestForTheHolderDoesNotWaitInTheLocalQueue() {
        CompletableFuture<@Nullable Object> response = new CompletableFuture<>();
        Set<ChildKey> called = ConcurrentHashMap.newKeySet();
        Reactivation reactivation = new Reactivation(new BackgroundWork(() -> false), (key, _, _, _) -> {
            called.add(key);
            return response;
        });
        IntStream.range(0, 1000).forEach((i) -> reactivation.request(EntityKeys.of("wallet", "w" + i), () -> true));

        ChildKey duplicate = EntityKeys.of("wallet", "ann");
        CompletableFuture<Boolean> request = reactivation.requestOnHolder(duplicate);
        assertThat(called).contains(duplicate);
        response.complete(null);
        assertThat(request.join()).isTrue();
    }

}
