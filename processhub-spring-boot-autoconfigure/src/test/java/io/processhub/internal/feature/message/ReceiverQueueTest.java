package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.support.background.BackgroundWork;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The limits stay at their minimum, because nothing adjusts them. */
@Tag("messages")
class ReceiverQueueTest {

    private final BackgroundWork background = new BackgroundWork(() -> true);

    private final List<String> turns = new CopyOnWriteArrayList<>();

    private final Semaphore completions = new Semaphore(0);

    private final ReceiverQueue queue = new ReceiverQueue(this.background,
            new Receivers(new InactiveChildren(), new InactiveChildren(), null), (receiver, _) -> {
                this.turns.add(receiver.value());
                this.completions.acquireUninterruptibly();
                return false;
            });

    private static Stream<ChildKey> keys(String prefix, int count) {
        return IntStream.range(0, count).mapToObj((i) -> ChildKey.of(prefix + i));
    }

    @AfterEach
    void stop() {
        this.background.close(new IllegalStateException());
        this.completions.release(100);
    }

    @Test
    void fullBacklogAndUnreachableMemberDelayNeitherAnotherTypeNorAFreshMessage() {
        keys("a", 30_000).forEach(this.queue::addToBacklog);
        keys("a-remote", 100).forEach(this.queue::addFresh);
        this.queue.addToBacklog(ChildKey.of("b"));
        this.queue.addFresh(ChildKey.of("a9999"));
        await().during(Duration.ofMillis(100))
            .untilAsserted(() -> assertThat(this.turns).hasSize(22).contains("a0", "a3", "b", "a9999"));
    }

    @Test
    void freshMessageOvertakesABurst() {
        // A full queue would evict these from their slots if they had not begun.
        keys("a", 4).forEach(this.queue::addFresh);
        await().until(() -> this.turns.size() == 4);
        keys("a-burst", 5000).forEach(this.queue::addFresh);
        this.queue.addFresh(ChildKey.of("a-fresh"));
        // After a stall, one receiver of the burst runs beyond the limit.
        this.completions.release(2);
        await().until(() -> this.turns.contains("a-fresh"));
    }

    @Test
    void notificationsDuringATurnCauseOneMoreTurnAfterIt() {
        this.queue.addToBacklog(ChildKey.of("a"));
        await().until(() -> this.turns.size() == 1);
        Stream.of("a", "a", "a", "b").map(ChildKey::of).forEach(this.queue::addFresh);
        await().during(Duration.ofMillis(100)).untilAsserted(() -> assertThat(this.turns).containsExactly("a", "b"));
        this.completions.release(100);
        await().during(Duration.ofMillis(100))
            .untilAsserted(() -> assertThat(this.turns).containsExactly("a", "b", "a"));
    }

    @Test
    void receiverWithSeveralTurnsCountsOnceForThePollsPace() {
        AtomicInteger remaining = new AtomicInteger(10);
        ReceiverQueue repeating = new ReceiverQueue(this.background,
                new Receivers(new InactiveChildren(), new InactiveChildren(), null),
                (_, _) -> remaining.decrementAndGet() > 0);
        repeating.addToBacklog(ChildKey.of("a"));
        await().until(() -> remaining.get() == 0);
        assertThat(await().until(repeating::takeFinishedCount, (count) -> count > 0)).isOne();
    }

    @Test
    void outdatedNotificationsAreLeftToPolling() {
        keys("a-remote", 100).forEach(this.queue::addFresh);
        Time.advance(Duration.ofSeconds(61));
        this.completions.release(100);
        AtomicInteger dequeued = new AtomicInteger();
        await().until(() -> dequeued.addAndGet(this.queue.takeFinishedCount()) == 100);
        assertThat(this.turns).hasSizeLessThan(50);
    }

    private static final class InactiveChildren implements Receivers.Locator, Receivers.Host {

        @Override
        public boolean isResponsibleFor(ChildKey key) {
            return !key.value().contains("remote");
        }

        @Override
        public String typeOf(ChildKey key) {
            return key.value().substring(0, 1);
        }

        @Override
        public boolean hasUndefinedType(ChildKey key) {
            return false;
        }

        @Override
        public Optional<ChildRecord> findRecord(ChildKey key) {
            return Optional.empty();
        }

        @Override
        public @Nullable ChildMailbox activeMailbox(ChildKey key) {
            return null;
        }

        @Override
        public CompletableFuture<?> activateForCaller(ChildKey key, boolean called) {
            return CompletableFuture.allOf();
        }

    }

}
