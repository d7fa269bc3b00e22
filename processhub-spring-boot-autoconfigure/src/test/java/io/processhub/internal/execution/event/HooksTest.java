package io.processhub.internal.execution.event;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.Hook;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubEvent.ChildTakenOver;
import io.processhub.ProcessHubEvent.QuorumLost;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

@Tag("events")
class HooksTest {

    private Hooks hooks = new Hooks(Duration.ofMinutes(1));

    private final Queue<String> received = new ConcurrentLinkedQueue<>();

    @AfterEach
    void close() {
        this.hooks.close();
    }

    private static ChildTakenOver event(int number) {
        return new ChildTakenOver(ChildKey.of("k" + number), number);
    }

    private Hook<ChildTakenOver> recording(String id) {
        return Hook.of(id, ChildTakenOver.class, (event) -> this.received.add(id + event.epoch()));
    }

    private void awaitReceived(String... expected) {
        await().until(() -> this.received.size() >= expected.length);
        assertThat(this.received).containsExactly(expected);
    }

    @Test
    void hooksRunByPriorityAndReceiveEventsInOrder() {
        this.hooks.register(recording("low").priority(-1));
        this.hooks.register(recording("high").priority(5));
        this.hooks.register(recording("a"));
        this.hooks.register(recording("b"));
        assertThat(this.hooks.hooks()).extracting(Hook::id).containsExactly("high", "a", "b", "low");
        this.hooks.accept(event(1));
        this.hooks.accept(event(2));
        awaitReceived("high1", "a1", "b1", "low1", "high2", "a2", "b2", "low2");
    }

    @Test
    void hookReceivesOnlyEventsOfItsType() {
        this.hooks.register(recording("some"));
        this.hooks.register(Hook.of("all", ProcessHubEvent.class, (event) -> this.received.add(event.toString())));
        this.hooks.accept(new QuorumLost(1, 2));
        this.hooks.accept(event(1));
        awaitReceived("QuorumLost[visible=1, required=2]", "some1", event(1).toString());
    }

    @Test
    void eventTypeIsSubscribedWhileMatchingHookIsRegistered() {
        assertThat(this.hooks.wants(ChildTakenOver.class)).isFalse();
        this.hooks.register(recording("some"));
        assertThat(this.hooks.wants(ChildTakenOver.class)).isTrue();
        assertThat(this.hooks.wants(QuorumLost.class)).isFalse();
        this.hooks.register(Hook.of("all", ProcessHubEvent.class, (event) -> {
        }));
        assertThat(this.hooks.wants(QuorumLost.class)).isTrue();
        this.hooks.cancel("all");
        assertThat(this.hooks.wants(QuorumLost.class)).isFalse();
    }

    @Test
    void duplicateHookIdIsRejected() {
        this.hooks.register(recording("a"));
        assertThatIllegalArgumentException().isThrownBy(() -> this.hooks.register(recording("a")))
            .withMessage("hook id: 'a' is already registered. Use a different ID, or cancel the existing hook first.");
        assertThat(this.hooks.cancel("a")).isTrue();
        assertThat(this.hooks.cancel("a")).isFalse();
        this.hooks.register(recording("a"));
        assertThat(this.hooks.hooks()).hasSize(1);
    }

    @Test
    void hookFailureIsCountedAndOtherHooksStillRun() {
        this.hooks.register(Hook.of("broken", ChildTakenOver.class, (event) -> {
            throw new LinkageError("broken");
        }).priority(1));
        this.hooks.register(recording("a"));
        this.hooks.accept(event(1));
        this.hooks.accept(event(2));
        awaitReceived("a1", "a2");
        assertThat(this.hooks.failures("broken")).isEqualTo(2);
        assertThat(this.hooks.failures("a")).isZero();
    }

    @Test
    void slowHookIsInterruptedAndOtherHooksContinue() {
        this.hooks = new Hooks(Duration.ofMillis(200));
        this.hooks.register(Hook.of("slow", ChildTakenOver.class, (event) -> Thread.sleep(10_000)).priority(1));
        this.hooks.register(recording("a"));
        this.hooks.accept(event(1));
        this.hooks.accept(event(2));
        awaitReceived("a1", "a2");
        await().until(() -> this.hooks.failures("slow") > 0);
    }

    @Test
    void eventThatHadToQueueHasATimeoutToo() {
        fallBehind().release(3);
        awaitReceived("a1", "a2", "a3", "slow1", "slow2", "slow3");
    }

    @Tag("extended")
    @Test
    void queuedEventsAreNotDeliveredAfterTheShutdown() {
        Semaphore cleanUp = fallBehind();
        this.hooks.close();
        cleanUp.release(3);
        await().until(() -> this.hooks.failures("slow") == 3);
        assertThat(this.received).containsExactly("a1", "a2", "a3", "slow1");
    }

    /** Give three events to a hook that hangs, and needs a permit after its interrupt. */
    private Semaphore fallBehind() {
        this.hooks = new Hooks(Duration.ofMillis(50));
        Semaphore cleanUp = new Semaphore(0);
        this.hooks.register(Hook.of("slow", ChildTakenOver.class, (event) -> {
            try {
                new CountDownLatch(1).await();
            }
            catch (InterruptedException ex) {
                cleanUp.acquire();
                this.received.add("slow" + event.epoch());
            }
        }));
        this.hooks.register(recording("a"));
        IntStream.rangeClosed(1, 3).forEach((i) -> this.hooks.accept(event(i)));
        awaitReceived("a1", "a2", "a3");
        return cleanUp;
    }

    @Test
    void hookReceivesNoEventFromBeforeItsRegistration() {
        Semaphore permits = new Semaphore(0);
        this.hooks.register(Hook.of("slow", ChildTakenOver.class, (_) -> permits.acquire()));
        this.hooks.accept(event(1));
        this.hooks.accept(event(2));
        this.hooks.register(recording("late"));
        this.hooks.accept(event(3));
        permits.release(3);
        awaitReceived("late3");
    }

    @Test
    void aHookThatIgnoresItsInterruptDelaysTheOthersOnceOnly() throws Exception {
        this.hooks = new Hooks(Duration.ofMillis(200));
        CountDownLatch release = new CountDownLatch(1);
        this.hooks.register(Hook.of("deaf", ChildTakenOver.class, (event) -> {
            while (release.getCount() > 0) {
                Thread.onSpinWait();
            }
            this.received.add("deaf" + event.epoch());
        }).priority(1));
        this.hooks.register(recording("a"));
        for (int i = 0; i < 500; i++) {
            this.hooks.accept(event(i));
        }
        await().until(() -> this.received.contains("a499"));
        assertThat(this.received).hasSize(500);
        release.countDown();
        await().until(() -> this.received.contains("deaf499"));
    }

    @Test
    void hookCancelledWhileRunningReceivesNoMoreEvents() throws Exception {
        CountDownLatch running = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        Hooks patient = new Hooks(Duration.ofMinutes(1));
        patient.register(Hook.of("once", ChildTakenOver.class, (event) -> {
            running.countDown();
            release.await();
            this.received.add("once" + event.epoch());
        }));
        patient.register(recording("a"));
        patient.accept(event(1));
        patient.accept(event(2));
        assertThat(running.await(30, TimeUnit.SECONDS)).isTrue();
        assertThat(patient.cancel("once")).isTrue();
        release.countDown();
        awaitReceived("once1", "a1", "a2");
        patient.close();
    }

    @Test
    void hookCancelledBeforeItsTurnDoesNotReceiveEvent() {
        this.hooks.register(Hook.of("first", ChildTakenOver.class, (event) -> this.hooks.cancel("second")).priority(1));
        this.hooks.register(recording("second"));
        this.hooks.register(recording("third"));
        this.hooks.accept(event(1));
        awaitReceived("third1");
    }

    @Test
    void aHookMayRegisterAndCancelHooks() {
        this.hooks.register(Hook.of("parent", ChildTakenOver.class, (event) -> {
            if (this.hooks.cancel("parent")) {
                this.hooks.register(recording("child"));
            }
        }));
        this.hooks.accept(event(1));
        await().until(() -> this.hooks.hooks().stream().map(Hook::id).toList().equals(List.of("child")));
        this.hooks.accept(event(2));
        awaitReceived("child2");
    }

    @Test
    void slowHookDoesNotFillTheQueueOfTheOthers() {
        this.hooks = new Hooks(Duration.ofHours(1), 10);
        Semaphore permits = new Semaphore(0);
        this.hooks.register(Hook.of("slow", ChildTakenOver.class, (_) -> permits.acquire()).priority(1));
        this.hooks.register(recording("a"));
        IntStream.range(0, 10).forEach((i) -> this.hooks.accept(event(i)));
        permits.release();
        await().until(() -> this.received.contains("a9"));
        permits.release(9);
    }

}
