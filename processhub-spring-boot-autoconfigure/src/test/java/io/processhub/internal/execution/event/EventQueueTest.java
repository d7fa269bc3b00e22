package io.processhub.internal.execution.event;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("events")
@ExtendWith(OutputCaptureExtension.class)
class EventQueueTest {

    private final List<Integer> received = new CopyOnWriteArrayList<>();

    @Test
    void aBlockedListenerIsLoggedWithItsStackAndLaterEventsFollowIt(CapturedOutput output) {
        CompletableFuture<Void> release = new CompletableFuture<>();
        CompletableFuture<Void> next = new CompletableFuture<>();
        try (EventQueue queue = new EventQueue("listeners", 3, Duration.ofMillis(200))) {
            queue.add(release::join);
            queue.add(() -> next.complete(null));
            await().untilAsserted(() -> assertThat(output).contains("One of the listeners has been blocked",
                    "CompletableFuture.join"));
            assertThat(next).isNotDone();
            release.complete(null);
            assertThat(next).succeedsWithin(TestApplications.LONG);
        }
    }

    @Test
    void eventsAreDroppedAndCountedWhenQueueIsFull(CapturedOutput output) throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        CompletableFuture<Void> release = new CompletableFuture<>();
        try (EventQueue queue = new EventQueue("listeners", 3, Duration.ofHours(1))) {
            queue.add(() -> {
                begun.countDown();
                release.join();
            });
            begun.await();
            for (int i = 0; i < 10; i++) {
                int number = i;
                queue.add(() -> this.received.add(number));
            }
            release.complete(null);
            await().untilAsserted(() -> assertThat(this.received).containsExactly(0, 1, 2));
            queue.add(() -> this.received.add(99));
            await().untilAsserted(() -> assertThat(this.received).containsExactly(0, 1, 2, 99));
        }
        assertThat(output.toString().lines().filter((line) -> line.contains("listeners are too slow"))).hasSize(1);
        assertThat(output).contains("listeners have missed 7 events");
    }

    @Test
    void eventsThatAreDroppedAtShutdownAreLogged(CapturedOutput output) {
        CompletableFuture<Void> release = new CompletableFuture<>();
        try (EventQueue queue = new EventQueue("listeners", 3, Duration.ofHours(1))) {
            IntStream.range(0, 3).forEach((_) -> queue.add(release::join));
        }
        release.complete(null);
        assertThat(output).contains("listeners have missed 2 events");
    }

    @Test
    void queueThatStaysFullDoesNotLogEachEvent(CapturedOutput output) throws InterruptedException {
        Semaphore begun = new Semaphore(0);
        Semaphore release = new Semaphore(0);
        try (EventQueue queue = new EventQueue("listeners", 1, Duration.ofHours(1))) {
            Runnable event = () -> {
                begun.release();
                release.acquireUninterruptibly();
            };
            queue.add(event);
            for (int i = 0; i < 20; i++) {
                begun.acquire();
                queue.add(event);
                queue.add(event);
                release.release();
            }
            release.release();
        }
        assertThat(output.toString().lines().filter((line) -> line.contains("The listeners"))).hasSizeBetween(2, 10);
    }

}
