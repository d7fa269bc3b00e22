package io.processhub.internal.state;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

import io.processhub.ChildKey;
import io.processhub.internal.time.Time;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class StateOffersTest {

    @Test
    void deletionThatArrivesWithTheMergeWithdrawsTheOffer() throws InterruptedException {
        AtomicBoolean merging = new AtomicBoolean(true);
        Queue<String> merged = new ConcurrentLinkedQueue<>();
        CompletableFuture<Thread> checker = new CompletableFuture<>();
        StateOffers offers = new StateOffers(merging::get, (key, _) -> merged.add(key.value()));

        offers.offer(ChildKey.of("deleted"), new byte[1],
                () -> checker.complete(Thread.currentThread()) && !merging.get());
        offers.offer(ChildKey.of("kept"), new byte[1], () -> false);
        assertThat(merged).isEmpty();
        merging.set(false);

        TestApplications.get(checker).join();
        await().untilAsserted(() -> assertThat(merged).containsExactly("kept"));
    }

    @Test
    void nodeThatNeverIntroducesItselfOnlyDelaysTheOffer() {
        AtomicBoolean merged = new AtomicBoolean();
        new StateOffers(() -> true, (_, _) -> merged.set(true)).offer(ChildKey.of("kept"), new byte[1], () -> false);
        Time.advance(Duration.ofSeconds(30));
        await().untilTrue(merged);
    }

}
