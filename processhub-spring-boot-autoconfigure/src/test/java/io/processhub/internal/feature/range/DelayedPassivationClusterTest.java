package io.processhub.internal.feature.range;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.processhub.ChildKey;
import io.processhub.HubEntity;
import io.processhub.State;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the limits on active entities while a passivation cannot begin at once. */
@Tag("entities")
@Tag("extended")
class DelayedPassivationClusterTest {

    private static final int MAX_ACTIVE = 200;

    private static final int LARGE = 800_000;

    private static ClusterTestKit start(int members, String limit) {
        return TestApplications.kit(Application.class)
            .properties("spring.datasource.url=" + H2Databases.url(), "processhub.durability.store=jdbc",
                    "spring.datasource.hikari.maximum-pool-size=10", limit)
            .start(members);
    }

    private static Notes.Text note(ClusterTestKit cluster, String id) {
        return cluster.members().getLast().hub().entity(Notes.NoteApi.class, id);
    }

    private static ChildKey rangeOf(String id) {
        return EntityRanges.of(EntityKeys.of("note", id));
    }

    private static List<String> idsInOneRangeOfTheFirstMember(ClusterTestKit cluster, int count) {
        String first = Stream.iterate(0, (i) -> i + 1).map((i) -> "probe" + i).filter((id) -> {
            note(cluster, id).length();
            return cluster.awaitActive(Notes.NoteApi.class, id) == cluster.members().getFirst();
        }).findFirst().orElseThrow();
        return Stream.iterate(0, (i) -> i + 1)
            .map((i) -> "n" + i)
            .filter((id) -> rangeOf(id).equals(rangeOf(first)))
            .limit(count)
            .toList();
    }

    @Test
    void aPassivationThatADrainDelaysIsNotRepeatedForOtherEntities() {
        try (ClusterTestKit cluster = start(2, "processhub.max-active-entities=" + MAX_ACTIVE)) {
            LocalHub first = cluster.members().getFirst().bean(LocalHub.class);
            List<String> ids = idsInOneRangeOfTheFirstMember(cluster, MAX_ACTIVE + 21);
            ids.subList(0, MAX_ACTIVE).forEach((id) -> note(cluster, id).length());
            note(cluster, ids.getLast()).hold("");
            try {
                await().until(() -> Notes.holds.size() == 1 && first.inspector().activeEntities() <= MAX_ACTIVE);
                cluster.members().getFirst().hub().drain();
                // A move holds back all work at first, so the calls must not wait for
                // each other.
                try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
                    ids.subList(MAX_ACTIVE, MAX_ACTIVE + 20)
                        .stream()
                        .map((id) -> CompletableFuture.supplyAsync(note(cluster, id)::length, callers))
                        .toList()
                        .forEach(CompletableFuture::join);
                }

                await().until(() -> first.inspector().activeEntities() <= MAX_ACTIVE);
                await().during(Duration.ofSeconds(1))
                    .atMost(Duration.ofSeconds(10))
                    .untilAsserted(() -> assertThat(first.inspector().activeEntities()).isGreaterThan(MAX_ACTIVE - 10));
            }
            finally {
                Notes.holds.values().removeIf((hold) -> hold.complete(true));
            }
        }
    }

    @Test
    void anEntityWhoseEventWaitsForAConnectionFreesNoRoom() {
        try (ClusterTestKit cluster = start(1, "processhub.max-state-memory=2MB")) {
            Listeners listeners = cluster.members().getFirst().bean(Listeners.class);
            try {
                // Listeners may use half of the pool.
                IntStream.range(0, 5).forEach((i) -> cluster.hub().entity(ListenerApi.class, "small" + i).fill(1));
                cluster.members().getFirst().context().publishEvent(new Notes.Notification());
                await().until(() -> listeners.begun.get() == 5);
                cluster.hub().entity(ListenerApi.class, "large").fill(LARGE);
                CompletableFuture<Boolean> deferred = nextEndOfAListener(cluster);
                cluster.members().getFirst().context().publishEvent(new Notes.Notification());
                await().until(deferred::isDone);

                note(cluster, "idle1").append(LARGE);
                note(cluster, "idle2").append(LARGE);

                assertThat(note(cluster, "late").append(1)).isOne();
                assertThat(listeners.begun).hasValue(5);
            }
            finally {
                listeners.release.complete(true);
            }
        }
    }

    private static CompletableFuture<Boolean> nextEndOfAListener(ClusterTestKit cluster) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        ObservationRegistry registry = cluster.members().getFirst().bean(ObservationRegistry.class);
        registry.observationConfig().observationHandler(new ObservationHandler<>() {

            @Override
            public boolean supportsContext(Observation.Context context) {
                return context instanceof ReceiverContext;
            }

            @Override
            public void onStop(Observation.Context context) {
                ended.complete(true);
            }

        });
        return ended;
    }

    interface ListenerApi {

        int fill(int characters);

    }

    static class Listeners {

        final AtomicInteger begun = new AtomicInteger();

        final CompletableFuture<Boolean> release = new CompletableFuture<>();

    }

    @HubEntity("listener")
    static class Listener implements ListenerApi {

        private final State<String> text;

        private final Listeners listeners;

        Listener(State<String> text, Listeners listeners) {
            this.text = text;
            this.listeners = listeners;
        }

        @Override
        public int fill(int characters) {
            this.text.set("x".repeat(characters));
            return characters;
        }

        @Transactional
        @EventListener(Notes.Notification.class)
        public void onNotification() {
            this.listeners.begun.incrementAndGet();
            this.listeners.release.join();
        }

    }

    @Import({ Notes.class, Listener.class, Listeners.class })
    static class Application {

    }

}
