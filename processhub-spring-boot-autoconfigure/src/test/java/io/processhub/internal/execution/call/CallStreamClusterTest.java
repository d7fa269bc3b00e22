package io.processhub.internal.execution.call;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.processhub.ChildCallException;
import io.processhub.ChildCallException.Reason;
import io.processhub.support.Ledger;
import io.processhub.support.Ledger.Entry;
import io.processhub.support.LongRun;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests streams of calls while children migrate, restart and are taken over. Every call
 * completes once or fails with a reason, no call is executed twice, each caller's calls
 * stay in order, and every successful call was executed.
 */
@Tag("calls")
@Tag("handover")
@Tag("extended")
@Tag("scaled")
class CallStreamClusterTest {

    private static final int KEYS = 40;

    private static final int CALLS = LongRun.size(20_000, 1_000_000);

    private static final int MAX_IN_FLIGHT = 256;

    @AutoClose
    private final TestHubs hubs = new TestHubs();

    private final Ledger.ReceivedCalls book = new Ledger.ReceivedCalls();

    private final AtomicLong left = new AtomicLong(CALLS);

    private TestMember join(TestHubs hubs) throws InterruptedException {
        return hubs.join("ledger", (workers) -> new Ledger(workers, this.book));
    }

    private void start(TestHubs hubs) {
        hubs.members().getFirst().startAll("k", "ledger", KEYS);
        hubs.awaitRunning(KEYS);
    }

    /** A thread that calls all children in turn, with many calls in flight. */
    private final class Caller {

        private final TestMember member;

        private final String name;

        private final Map<String, Long> next = new HashMap<>();

        private final Map<String, ConcurrentLinkedQueue<Long>> answered = new ConcurrentHashMap<>();

        private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();

        private final Semaphore permits = new Semaphore(MAX_IN_FLIGHT);

        private final AtomicInteger done = new AtomicInteger();

        Caller(TestMember member, String name) {
            this.member = member;
            this.name = name;
        }

        void call() throws InterruptedException {
            for (int i = 0; CallStreamClusterTest.this.left.decrementAndGet() >= 0; i++) {
                String key = "k" + i % KEYS;
                Entry entry = new Entry(key, this.name, this.next.merge(key, 1L, Long::sum));
                this.permits.acquire();
                this.member.template.ask(key, entry, Long.class, Duration.ofSeconds(60))
                    .whenComplete((reply, failure) -> {
                        note(entry, failure);
                        this.permits.release();
                    });
            }
            this.permits.acquire(MAX_IN_FLIGHT);
        }

        private void note(Entry entry, @Nullable Throwable failure) {
            this.done.incrementAndGet();
            if (failure != null) {
                this.failures.add(failure);
            }
            else {
                this.answered.computeIfAbsent(entry.key(), (key) -> new ConcurrentLinkedQueue<>())
                    .add(entry.sequence());
            }
        }

        void check() {
            assertThat(this.done).hasValue((int) this.next.values().stream().mapToLong(Long::longValue).sum());
            this.next.keySet().forEach((key) -> {
                List<Long> carriedOut = CallStreamClusterTest.this.book.of(key, this.name);
                assertThat(carriedOut).as("calls from %s to %s, in order and without duplicates", this.name, key)
                    .isSortedAccordingTo((a, b) -> (a < b) ? -1 : 1)
                    .doesNotHaveDuplicates();
                // AssertJ's containsAll takes quadratic time.
                assertThat(this.answered.getOrDefault(key, new ConcurrentLinkedQueue<>()))
                    .as("all successful calls were executed")
                    .allMatch(new HashSet<>(carriedOut)::contains);
            });
        }

    }

    /** Call from four threads on the first members while a fault is injected. */
    private List<Caller> callDuring(TestHubs hubs, int callers, FaultInjection trouble) throws Exception {
        List<Caller> all = new ArrayList<>();
        List<CompletableFuture<Void>> threads = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Caller caller = new Caller(hubs.members().get(i % callers), "caller-" + i);
            all.add(caller);
            threads.add(CompletableFuture.runAsync(() -> {
                try {
                    caller.call();
                }
                catch (InterruptedException ex) {
                    throw new IllegalStateException(ex);
                }
            }, (task) -> Thread.ofPlatform().start(task)));
        }
        await().until(() -> this.left.get() < CALLS * 9L / 10);
        trouble.inject();
        CompletableFuture.allOf(threads.toArray(CompletableFuture<?>[]::new)).get(5, TimeUnit.MINUTES);
        return all;
    }

    private interface FaultInjection {

        void inject() throws Exception;

    }

    @Test
    void noCallIsLostOrFailsWhileMembersJoinAndLeave() throws Exception {
        for (int i = 0; i < 3; i++) {
            join(this.hubs);
        }
        start(this.hubs);

        List<Caller> callers = callDuring(this.hubs, 3, () -> {
            do {
                TestMember guest = join(this.hubs);
                await().until(() -> !guest.workers.running().isEmpty());
                this.hubs.awaitRunning(KEYS);
                this.hubs.leave(guest);
                this.hubs.awaitRunning(KEYS);

            }
            while (this.left.get() > 0);
        });

        callers.forEach(Caller::check);
        assertThat(callers).allSatisfy((caller) -> assertThat(caller.failures).isEmpty());
    }

    @Test
    void onlyCallsInFlightToKilledMemberFail() throws Exception {
        join(this.hubs);
        join(this.hubs);
        TestMember victim = join(this.hubs);
        start(this.hubs);
        List<Caller> callers = callDuring(this.hubs, 2, () -> {
            this.hubs.kill(victim);
            this.hubs.awaitRunning(KEYS);
        });
        callers.forEach(Caller::check);
        assertThat(callers).allSatisfy((caller) -> assertThat(caller.failures).hasSizeLessThanOrEqualTo(MAX_IN_FLIGHT)
            .allSatisfy((failure) -> assertThat(failure).isInstanceOfSatisfying(ChildCallException.class,
                    (ex) -> assertThat(ex.reason()).isEqualTo(Reason.MEMBER_GONE))));
        for (int i = 0; i < KEYS; i++) {
            String key = "k" + i;
            assertThat(this.hubs.members().getFirst().template.ask(key, new Entry(key, "last", 1), Long.class)
                .get(30, TimeUnit.SECONDS)).isEqualTo(1);
        }
    }

    @Test
    void callsAreBufferedWhileChildrenRestart() throws Exception {
        join(this.hubs);
        join(this.hubs);
        start(this.hubs);
        List<Caller> callers = callDuring(this.hubs, 2, () -> {
            for (TestMember member : this.hubs.members()) {
                member.workers.failAll();
            }
            await().until(() -> this.hubs.built() >= 2 * KEYS);
            this.hubs.awaitRunning(KEYS);
        });
        callers.forEach(Caller::check);
        assertThat(callers).allSatisfy((caller) -> assertThat(caller.failures).isEmpty());
    }

}
