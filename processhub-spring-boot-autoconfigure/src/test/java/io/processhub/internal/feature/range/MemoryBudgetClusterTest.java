package io.processhub.internal.feature.range;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.SenderContext;
import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.spring.actuate.HubHealthIndicator;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

@Tag("entities")
@Tag("state")
class MemoryBudgetClusterTest {

    private static final int SIZE = 100_000;

    @AutoClose
    private final ClusterTestKit cluster = TestApplications.kit(Notes.class)
        .properties("spring.datasource.url=" + H2Databases.url(), "processhub.durability.store=jdbc",
                "processhub.max-state-memory=2MB")
        .start(1);

    private final LocalHub local = this.cluster.members().getFirst().bean(LocalHub.class);

    private Notes.Text note(Object id) {
        return this.cluster.hub()
            .entity(Notes.NoteApi.class, "n" + id, CallOptions.defaults().withTimeout(Duration.ofSeconds(30)));
    }

    private Notes.Text draft(int id) {
        return this.cluster.hub().entity(Notes.DraftApi.class, "d" + id);
    }

    @Tag("extended")
    @Test
    void leastRecentlyUsedEntitiesMakeRoom() {
        long epoch = note("busy").epoch();
        for (int i = 0; i < 100; i++) {
            note(i).append(SIZE);
            assertThat(note("busy").epoch()).isEqualTo(epoch);
            assertThat(this.local.inspector().activeEntities()).isLessThan(30);
        }
        assertThat(IntStream.range(0, 100)).allMatch((i) -> note(i).length() == SIZE);
        assertThat(HubHealthIndicator.detailsOf(this.local)).doesNotContainKey("memory");
    }

    @Test
    void activationIsRejectedWhileBusyEntitiesFillTheBudget() {
        List<CompletableFuture<Integer>> calls = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            note("held" + i).append(8 * SIZE);
            calls.add(note("held" + i).hold(""));
            await().until(() -> Notes.holds.size() == calls.size());
        }
        assertRejected(() -> note("late").append(1), ChildCallException.Reason.OVERLOADED);
        assertThat(this.local.inspector().memory().problem()).doesNotContain("delete states", "database");
        Notes.holds.values().removeIf((hold) -> hold.complete(true));
        calls.forEach(CompletableFuture::join);
        await().ignoreException(ChildCallException.class).until(() -> note("late").append(1) == 1);
    }

    @Tag("extended")
    @Test
    void aPassivationThatALongCallOvertakesFreesNoRoom() {
        List<CompletableFuture<Integer>> calls = new CopyOnWriteArrayList<>();
        IntConsumer hold = (i) -> {
            calls.add(note("held" + i).hold(""));
            await().until(() -> Notes.holds.size() == i + 1);
        };
        for (int i = 0; i < 2; i++) {
            note("held" + i).append(8 * SIZE);
            hold.accept(i);
        }
        beforeTheNextPassivationIsQueued(() -> hold.accept(2));
        note("held2").append(8 * SIZE);
        await().until(() -> Notes.holds.size() == 3 && calls.size() == 3);

        try {
            assertRejected(() -> note("late").append(1), ChildCallException.Reason.OVERLOADED);
        }
        finally {
            Notes.holds.values().removeIf((held) -> held.complete(true));
        }
        calls.forEach(CompletableFuture::join);
    }

    @Tag("extended")
    @Test
    void aCallThatTimesOutWhileItWaitsForRoomNamesTheBudget() {
        CompletableFuture<Boolean> passivation = new CompletableFuture<>();
        beforeTheNextPassivationIsQueued(passivation::join);
        Notes.Text late = this.cluster.hub()
            .entity(Notes.NoteApi.class, "late", CallOptions.defaults().withTimeout(Duration.ofSeconds(1)));
        try {
            IntStream.range(0, 3).forEach((i) -> note(i).append(8 * SIZE));
            assertRejected(late::length, ChildCallException.Reason.TIMED_OUT);
        }
        finally {
            passivation.complete(true);
        }
    }

    private void beforeTheNextPassivationIsQueued(Runnable action) {
        AtomicBoolean done = new AtomicBoolean();
        ObservationRegistry registry = this.cluster.members().getFirst().bean(ObservationRegistry.class);
        registry.observationConfig().observationHandler(new ObservationHandler<>() {

            @Override
            public boolean supportsContext(Observation.Context context) {
                return context instanceof SenderContext;
            }

            @Override
            public void onStart(Observation.Context context) {
                if (context.getAllKeyValues().stream().anyMatch((tag) -> tag.getValue().equals("passivation"))
                        && !done.getAndSet(true)) {
                    action.run();
                }
            }

        });
    }

    @Tag("extended")
    @Test
    void sequentialCallsToEntitiesThatDoNotFitTogetherAreNotRejected() {
        draft(0).append(8 * SIZE);
        for (int i = 1; i <= 10; i++) {
            assertThat(note(0).append(1)).isEqualTo(i);
            assertThat(draft(0).length()).isEqualTo(8 * SIZE);
        }
    }

    @Tag("extended")
    @Test
    void statesInMemoryAreRejectedAndNoneIsLost() {
        AtomicInteger stored = new AtomicInteger();
        assertRejected(() -> {
            while (stored.get() < 30) {
                draft(stored.get()).append(SIZE);
                stored.incrementAndGet();
            }
        }, ChildCallException.Reason.OVERLOADED);
        AtomicInteger length = new AtomicInteger(SIZE);
        assertRejected(() -> {
            while (length.get() < 10 * SIZE) {
                length.set(draft(0).append(SIZE));
            }
        }, ChildCallException.Reason.CHILD_STOPPED);
        assertThat(HubHealthIndicator.detailsOf(this.local)).containsKey("memory");

        assertThat(draft(0).length()).isEqualTo(length.get());
        assertThat(IntStream.range(1, stored.get())).isNotEmpty().allMatch((i) -> draft(i).length() == SIZE);
        assertThat(note("durable").append(1)).isOne();
        IntStream.range(0, stored.get())
            .forEach((i) -> this.cluster.hub().deleteEntity(Notes.DraftApi.class, "d" + i).join());
        await().until(() -> this.local.inspector().memory().pressure() < 0.1);
        assertThat(draft(99).append(SIZE)).isEqualTo(SIZE);
    }

    private static void assertRejected(Runnable call, ChildCallException.Reason reason) {
        assertThatExceptionOfType(ChildCallException.class).isThrownBy(call::run)
            .withMessageContaining("processhub.max-state-memory")
            .matches((failure) -> failure.reason() == reason);
    }

}
