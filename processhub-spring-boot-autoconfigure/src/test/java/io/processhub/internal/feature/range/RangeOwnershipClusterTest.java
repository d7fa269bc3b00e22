package io.processhub.internal.feature.range;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.CallOptions;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Hook;
import io.processhub.HookRegistry;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.Scope;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.support.H2Databases;
import io.processhub.support.NetworkDelay;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.awaitility.Awaitility.await;

/**
 * Shows that only the holder of a range knows its entities, and that applications still
 * see them.
 */
@Tag("entities")
@Tag("erasure")
@Tag("handover")
@Tag("events")
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RangeOwnershipClusterTest {

    private final ClusterTestKit cluster = TestApplications.kit(Notes.class)
        .properties("spring.datasource.url=" + H2Databases.url(), "processhub.durability.store=jdbc");

    private final Queue<ProcessHubEvent> events = new ConcurrentLinkedQueue<>();

    @BeforeAll
    void start() {
        this.cluster.start(2)
            .members()
            .getFirst()
            .bean(HookRegistry.class)
            .register(Hook.of("all", ProcessHubEvent.class, this.events::add));
        this.cluster.members()
            .forEach((member) -> member.bean(HookRegistry.class)
                .register(Hook.of("deferred", ProcessHubEvent.MigrationDeferred.class, this.events::add)));
    }

    @AfterAll
    void stop() {
        this.cluster.close();
    }

    private static ChildKey key(String id) {
        return EntityKeys.of("note", id);
    }

    private Notes.NoteApi note(String id) {
        return this.cluster.hub().entity(Notes.NoteApi.class, id);
    }

    private static List<String> ids(String prefix) {
        return IntStream.range(10, 40).mapToObj((i) -> prefix + i).toList();
    }

    private static String neighborOf(String type, String id) {
        return IntStream.iterate(0, (i) -> i + 1)
            .mapToObj((i) -> id + i)
            .filter((other) -> EntityRanges.of(EntityKeys.of(type, other))
                .equals(EntityRanges.of(EntityKeys.of(type, id))))
            .findFirst()
            .orElseThrow();
    }

    private <E> Stream<E> events(Class<E> kind) {
        return this.events.stream().filter(kind::isInstance).map(kind::cast);
    }

    @Tag("long")
    @Test
    void entityIsRestartedAlthoughItsMemberRespondsLaterThanALookupWaits() {
        ids("far").forEach((id) -> note(id).append(1));
        TestMember asking = this.cluster.members().getFirst();
        String far = ids("far").stream().filter((id) -> !asking.runs(key(id).value())).findFirst().orElseThrow();
        try (NetworkDelay network = new NetworkDelay()) {
            network.setRoundTrip(Duration.ofMillis(3200));
            assertThatNoException().isThrownBy(() -> asking.hub().restart(key(far).value()));
        }
    }

    @Test
    void lookupsAndEventsShowEntitiesThatHaveNoRecords() {
        List<ChildKey> keys = ids("listed").stream().map(RangeOwnershipClusterTest::key).toList();
        ids("listed").forEach((id) -> note(id).append(1));
        for (TestMember member : this.cluster.members()) {
            LocalHub local = member.bean(LocalHub.class);
            assertThat(keys).allMatch((key) -> local.ownership().registry().find(key).isEmpty()
                    && member.hub().find(key.value()).isPresent());
            assertThat(member.hub().children(Scope.GLOBAL, keys.get(4).value(), 10)).map(ChildRecord::key)
                .isEqualTo(keys.subList(5, 15));
            assertThatNullPointerException().isThrownBy(() -> member.hub().children(Scope.GLOBAL, null, 10))
                .withMessageContaining("pass an empty string for the first page");
            assertThat(member.hub().children(Scope.LOCAL)).isNotEmpty()
                .allMatch((row) -> member.runs(row.key().value()));
            await().untilAsserted(() -> assertThat(member.hub().children()).hasSize(local.registry().size())
                .map(ChildRecord::key)
                .containsAll(keys)
                .allMatch(EntityKeys::isEntity));
        }
        await().untilAsserted(
                () -> assertThat(events(ProcessHubEvent.RegistryInserted.class).map((event) -> event.row().key()))
                    .containsAll(keys));
        keys.forEach((key) -> this.cluster.hub().stop(key.value()).join().orThrow());
        await().untilAsserted(() -> assertThat(
                events(ProcessHubEvent.RegistryRemoved.class).map(ProcessHubEvent.RegistryRemoved::key))
            .containsAll(keys));
        assertThat(this.events).noneMatch((event) -> event.toString().contains("@entity//"));
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void onlyEntitiesThatWorkUncalledContinueByThemselves(boolean killed) {
        TestMember third = this.cluster.join();
        await()
            .until(() -> this.cluster.members().stream().noneMatch((member) -> member.bean(LocalHub.class).isLocked())
                    && third.bean(HazelcastInstance.class).getPartitionService().isClusterSafe());
        List<String> ids = ids(killed ? "killed" : "left");
        ids.forEach((id) -> this.cluster.hub().entity(Notes.SubscriberApi.class, id).append(1));
        ids.forEach((id) -> note(id).append(2));
        Map<String, Long> notes = ids.stream()
            .filter((id) -> third.runs(key(id).value()))
            .collect(Collectors.toMap((id) -> id, (id) -> note(id).epoch()));
        List<String> subscribers = ids.stream()
            .map((id) -> EntityKeys.of("subscriber", id).value())
            .filter(third::runs)
            .toList();
        assertThat(notes).isNotEmpty();
        assertThat(subscribers).isNotEmpty();
        Notes.failures.put(subscribers.getFirst(), 3);

        if (killed) {
            this.cluster.kill(third);
        }
        else {
            this.cluster.leave(third);
        }
        await().until(() -> {
            this.cluster.members().forEach((member) -> member.context().publishEvent(new Notes.Notification()));
            return Notes.notified.containsAll(subscribers);
        });
        await()
            .untilAsserted(() -> assertThat(events(ProcessHubEvent.ChildMoved.class).map((move) -> move.key().value()))
                .containsAll(subscribers));
        notes.forEach((id, epoch) -> {
            await().until(() -> this.events.contains(new ProcessHubEvent.RegistryRemoved(key(id))));
            assertThat(Notes.activations).containsEntry(key(id).value(), 1);
            assertThat(note(id).length()).isEqualTo(2);
            assertThat(note(id).epoch()).isGreaterThan(epoch);
        });
    }

    @Test
    void moveThatIsRequestedTwiceIsPublishedOnce() {
        String id = key("twice").value();
        note("twice").append(1);
        TestMember holder = this.cluster.awaitRunning(id);
        MemberId from = holder.hub().localMember().id();
        MemberId to = holder.hub()
            .members()
            .stream()
            .map(Member::id)
            .filter((other) -> !other.equals(from))
            .findFirst()
            .orElseThrow();

        CompletableFuture<Void> first = holder.hub().move(id, to);
        CompletableFuture<Void> second = holder.hub().move(id, to);
        // One request is rejected if the other has already been executed.
        CompletableFuture.allOf(first, second).exceptionally((_) -> null).join();
        holder.hub().move(id, from).join();

        await().untilAsserted(() -> assertThat(
                events(ProcessHubEvent.ChildMoved.class).filter((move) -> move.key().value().equals(id)))
            .map(ProcessHubEvent.ChildMoved::to)
            .containsExactly(to, from));
    }

    private void awaitDeferral(ChildKey entity) {
        await().until(() -> events(ProcessHubEvent.MigrationDeferred.class).anyMatch((it) -> it.key().equals(entity)));
    }

    @Test
    void entityThatHangsDuringAMoveNeitherBlocksItsNeighborNorDeadlocksWithIt() {
        String neighbor = neighborOf("note", "hanging");
        note(neighbor).append(3);
        long epoch = note(neighbor).epoch();
        CompletableFuture<Integer> call = this.cluster.hub()
            .entity(Notes.NoteApi.class, "hanging", CallOptions.defaults().withTimeout(Duration.ofSeconds(30)))
            .hold(neighbor);
        await().until(() -> Notes.holds.containsKey(key("hanging").value()));
        TestMember other = this.cluster.members()
            .stream()
            .filter((member) -> !member.runs(key("hanging").value()))
            .findFirst()
            .orElseThrow();

        CompletableFuture<Void> move = other.hub().move(key("hanging").value(), other.hub().localMember().id());
        awaitDeferral(key("hanging"));
        assertThat(note(neighbor).epoch()).as("the neighbor has not been restarted").isEqualTo(epoch);
        assertThat(move).isNotDone();
        Notes.holds.remove(key("hanging").value()).complete(true);
        assertThat(call.join()).isEqualTo(3);
        move.join();
        await().until(() -> other.runs(key("hanging").value()));
    }

    @Test
    void neighborThatWorksUncalledContinuesWhileAnEntityDelaysTheMove() {
        String neighbor = neighborOf("subscriber", "slow");
        String slow = EntityKeys.of("subscriber", "slow").value();
        this.cluster.hub().entity(Notes.SubscriberApi.class, neighbor).append(1);
        CompletableFuture<Integer> call = this.cluster.hub()
            .entity(Notes.SubscriberApi.class, "slow", CallOptions.defaults().withTimeout(Duration.ofSeconds(30)))
            .hold("");
        await().until(() -> Notes.holds.containsKey(slow));
        TestMember other = this.cluster.members()
            .stream()
            .filter((member) -> !member.runs(slow))
            .findFirst()
            .orElseThrow();
        String neighborId = EntityKeys.of("subscriber", neighbor).value();
        int activations = Notes.activations.get(neighborId);
        CompletableFuture<Void> move = other.hub().move(slow, other.hub().localMember().id());
        try {
            awaitDeferral(ChildKey.of(slow));
            assertThat(this.cluster.members()).anyMatch((member) -> member.runs(neighborId));
            assertThat(Notes.activations.get(neighborId)).isEqualTo(activations);
        }
        finally {
            Notes.holds.remove(slow).complete(true);
        }
        call.join();
        move.join();
        await().until(() -> other.runs(neighborId));
    }

    @Test
    void entitiesKeepRunningWhenTheDistributionStrategyChanges() {
        try (ClusterTestKit changing = TestApplications.kit(Notes.class)
            .properties("spring.datasource.url=" + H2Databases.url(), "processhub.durability.store=jdbc")
            .start(1)) {
            List<String> ids = new ArrayList<>(ids("changing"));
            List<String> deleted = new ArrayList<>();
            ids.forEach((id) -> changing.hub().entity(Notes.SubscriberApi.class, id).append(1));
            for (String strategy : List.of("bounded-load", "consistent-hashing")) {
                deleted.add(ids.removeLast());
                changing.hub().deleteEntity(Notes.SubscriberApi.class, deleted.getLast()).join();
                TestMember next = changing.join("processhub.distribution.strategy=" + strategy);
                changing.leave(changing.members().getFirst());
                await().until(() -> ids.stream().allMatch((id) -> next.runs(EntityKeys.of("subscriber", id).value())));
                assertThat(ids).allMatch((id) -> next.hub().entity(Notes.SubscriberApi.class, id).length() == 1);
                assertThat(deleted).noneMatch((id) -> next.runs(EntityKeys.of("subscriber", id).value()));
            }
        }
    }

}
