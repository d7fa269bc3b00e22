package io.processhub.internal.range;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.processhub.CallOptions;
import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildLifecycle;
import io.processhub.Concurrent;
import io.processhub.HubEntity;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.internal.call.CallRoutes;
import io.processhub.internal.call.IncomingCalls;
import io.processhub.internal.hub.LocalHub;
import io.processhub.internal.mailbox.ChildMailbox;
import io.processhub.internal.protocol.Ending;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.registry.RegistryView;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Shows that an entity with its own record stays deleted, although it works without being
 * called.
 */
@Tag("entities")
@Tag("extended")
class RecordDeletionsClusterTest {

    private static final CallOptions PATIENT = CallOptions.defaults().withTimeout(Duration.ofMinutes(1));

    private static final Map<ChildKey, Integer> activations = new ConcurrentHashMap<>();

    private static final Map<ChildKey, Runnable> deactivations = new ConcurrentHashMap<>();

    private static final Map<ChildKey, Runnable> closings = new ConcurrentHashMap<>();

    @AfterEach
    void clear() {
        List.of(activations, deactivations, closings).forEach(Map::clear);
    }

    @Test
    void crashAfterTheAcknowledgmentBringsNoEntityBack() {
        try (ClusterTestKit cluster = start(3)) {
            TestMember caller = cluster.members().getFirst();
            TestMember victim = cluster.members().getLast();
            List<String> ids = IntStream.range(0, 30).mapToObj((i) -> "feed-" + i).toList();
            ids.forEach((id) -> feed(caller, id).count());
            List<String> held = ids.stream().filter((id) -> isAlive(victim, id)).toList();
            String witness = held.getFirst();
            List<String> deleted = held.subList(1, held.size());
            assertThat(deleted).isNotEmpty();
            // A slow callback widens the window between the deletion and the end.
            deleted.forEach((id) -> deactivations.put(key(id),
                    () -> new CompletableFuture<Boolean>().completeOnTimeout(true, 500, TimeUnit.MILLISECONDS).join()));

            deleted.stream()
                .map((id) -> caller.hub().deleteEntity(FeedApi.class, id, PATIENT))
                .toList()
                .forEach(CompletableFuture::join);
            cluster.kill(victim);

            await().atMost(Duration.ofMinutes(1)).until(() -> activations.get(key(witness)) == 2);
            await().until(() -> deleted.stream().noneMatch((id) -> hasRecord(caller, id)));
            assertThat(deleted).allMatch((id) -> activations.get(key(id)) == 1);
            assertThat(feed(caller, witness).count()).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = { "majority-quorum", "divergence" })
    void returningMemberBringsNoEntityBack(String strategy) {
        try (ClusterTestKit cluster = start(3, "processhub.partition-tolerance.strategy=" + strategy,
                "processhub.synchronization.pubsub.sync-interval=1s")) {
            TestMember caller = cluster.members().getFirst();
            List<String> ids = IntStream.range(0, 12).mapToObj((i) -> "feed-" + i).toList();
            ids.forEach((id) -> feed(caller, id).count());
            feed(caller, "passivated").count();
            await().until(() -> ids.stream().allMatch((id) -> hasRecord(cluster.members().getLast(), id)));
            cluster.split(cluster.members().getLast());
            // Under divergence, a takeover on the other side can fence a deletion.
            ids.forEach((id) -> await().ignoreExceptions()
                .untilAsserted(() -> caller.hub().deleteEntity(FeedApi.class, id, PATIENT).join()));
            // The tombstone of an entity that was not deleted expires within seconds.
            caller.hub().stop(key("passivated").value()).join().orThrow();
            await().until(() -> cluster.members()
                .subList(0, 2)
                .stream()
                .allMatch((member) -> view(member).get(key("passivated")) == null));

            cluster.heal();

            await().during(Duration.ofSeconds(3))
                .until(() -> cluster.members()
                    .stream()
                    .allMatch(
                            (member) -> ids.stream().noneMatch((id) -> isAlive(member, id) || hasRecord(member, id))));
            assertThat(caller.hub().ended(key(ids.getFirst()).value()).join()).isEmpty();
            assertThat(ids).allMatch((id) -> feed(caller, id).count() == 1);
        }
    }

    @Test
    void lateStartRequestEndsWithoutABean() {
        try (ClusterTestKit cluster = start(1)) {
            TestMember member = cluster.members().getFirst();
            deleteAndRepeatTheStart(member, "late");

            await().atMost(Duration.ofSeconds(30)).until(() -> !hasRecord(member, "late"));
            assertThat(activations).containsEntry(key("late"), 1);
            assertThat(feed(member, "late").count()).isOne();
        }
    }

    @Test
    void lateStartRequestIsNotHandedOver() {
        try (ClusterTestKit cluster = start(1)) {
            TestMember first = cluster.members().getFirst();
            TestMember second = cluster.join();
            deleteAndRepeatTheStart(first, "late");
            await().until(() -> isAlive(first, "late") || isAlive(second, "late"));
            TestMember holder = isAlive(first, "late") ? first : second;

            cluster.leave(holder);

            await().until(() -> !hasRecord(cluster.members().getFirst(), "late"));
            assertThat(activations).containsEntry(key("late"), 1);
        }
    }

    @Test
    void deletionDuringAMoveEndsTheEntity() {
        try (ClusterTestKit cluster = start(2)) {
            TestMember first = cluster.members().getFirst();
            feed(first, "moving").count();
            TestMember holder = isAlive(first, "moving") ? first : cluster.members().getLast();
            TestMember target = holder.equals(first) ? cluster.members().getLast() : first;
            IncomingCalls.Mailboxes mailboxes = (IncomingCalls.Mailboxes) ReflectionTestUtils.getField(run(holder),
                    "hosting");
            ChildMailbox mailbox = mailboxes.find(key("moving"), false);
            closings.put(key("moving"), () -> {
                var _ = target.hub().move(key("moving").value(), target.hub().localMember().id());
                await().until(mailbox::isClosed);
            });

            feed(target, "moving").close();

            await().until(() -> !hasRecord(target, "moving"));
            assertThat(activations).containsEntry(key("moving"), 1);
        }
    }

    @Test
    void callbackMayWaitForTheCallerOfTheDeletion() {
        try (ClusterTestKit cluster = start(1)) {
            TestMember member = cluster.members().getFirst();
            feed(member, "slow").count();
            CompletableFuture<Boolean> acknowledged = new CompletableFuture<>();
            deactivations.put(key("slow"), acknowledged::join);
            try {
                member.hub().deleteEntity(FeedApi.class, "slow").join();
            }
            finally {
                acknowledged.complete(true);
            }
            await().until(() -> !hasRecord(member, "slow"));
            assertThat(activations).containsEntry(key("slow"), 1);
        }
    }

    @Test
    void concurrentCallMayWaitForTheCallerOfTheDeletion() {
        try (ClusterTestKit cluster = start(1)) {
            TestMember member = cluster.members().getFirst();
            CompletableFuture<Boolean> running = new CompletableFuture<>();
            CompletableFuture<Boolean> acknowledged = new CompletableFuture<>();
            closings.put(EntityKeys.of("stream", "busy"), () -> {
                running.complete(true);
                await().until(acknowledged::isDone);
            });
            CompletableFuture<Void> other = member.hub().entity(StreamApi.class, "busy", PATIENT).follow();
            await().until(running::isDone);

            member.hub().deleteEntity(StreamApi.class, "busy").join();

            acknowledged.complete(true);
            assertThat(other).succeedsWithin(TestApplications.LONG);
        }
    }

    @Test
    void tombstoneShowsADeletionDuringAStop() {
        try (ClusterTestKit cluster = start(1)) {
            TestMember member = cluster.members().getFirst();
            feed(member, "closing").count();
            CompletableFuture<Boolean> running = new CompletableFuture<>();
            closings.put(key("closing"), () -> {
                running.complete(true);
                await().until(() -> !hasRecord(member, "closing"));
            });
            CompletableFuture<Void> closed = CompletableFuture.runAsync(feed(member, "closing")::close,
                    Thread.ofVirtual()::start);
            await().until(running::isDone);

            member.hub().stop(key("closing").value()).join().orThrow();

            closed.join();
            assertThat(Ending.of(view(member).get(key("closing")))).isPresent();
        }
    }

    private static void deleteAndRepeatTheStart(TestMember member, String id) {
        feed(member, id).count();
        member.hub().deleteEntity(FeedApi.class, id).join();
        await().until(() -> !hasRecord(member, id));
        Object calls = ReflectionTestUtils.invokeMethod(run(member), "calls");
        ((CallRoutes) ReflectionTestUtils.getField(calls, "routes")).activate(key(id)).toCompletableFuture().join();
        assertThat(hasRecord(member, id)).isTrue();
    }

    private static Object run(TestMember member) {
        return ReflectionTestUtils.invokeMethod(member.bean(LocalHub.class), "run");
    }

    private static ClusterTestKit start(int members, String... properties) {
        return TestApplications.kit(Application.class)
            .properties("spring.datasource.url=" + H2Databases.url(), "processhub.durability.store=jdbc",
                    "processhub.distribution.strategy=bounded-load",
                    "processhub.migration.hot-swap.max-defer-time=100ms")
            .properties(properties)
            .start(members);
    }

    private static FeedApi feed(TestMember member, String id) {
        return member.hub().entity(FeedApi.class, id, PATIENT);
    }

    private static boolean isAlive(TestMember member, String id) {
        return member.bean(LocalHub.class).alive().contains(key(id));
    }

    private static boolean hasRecord(TestMember member, String id) {
        return view(member).find(key(id)).isPresent();
    }

    private static RegistryView view(TestMember member) {
        return (RegistryView) member.bean(LocalHub.class).ownership().registry();
    }

    private static ChildKey key(String id) {
        return EntityKeys.of("feed", id);
    }

    interface FeedApi {

        int count();

        void close();

    }

    @HubEntity(value = "feed", idleTimeout = "1h")
    static class Feed implements FeedApi, ChildLifecycle {

        private final State<Integer> calls;

        private final ChildKey key;

        private final ProcessHubTemplate hub;

        Feed(State<Integer> calls, ChildContext<Void> child, ProcessHubTemplate hub) {
            this.calls = calls;
            this.key = child.key();
            this.hub = hub;
        }

        @Override
        public void onActivate() {
            activations.merge(this.key, 1, Integer::sum);
        }

        @Override
        public void onDeactivate() {
            run(deactivations);
        }

        @Override
        public int count() {
            return this.calls.update(0, (before) -> before + 1);
        }

        @Override
        public void close() {
            run(closings);
            this.hub.deleteEntity(FeedApi.class, EntityKeys.id(this.key)).join();
        }

        private void run(Map<ChildKey, Runnable> hooks) {
            Runnable hook = hooks.get(this.key);
            if (hook != null) {
                hook.run();
            }
        }

    }

    interface StreamApi {

        CompletableFuture<Void> follow();

    }

    @Concurrent
    @HubEntity(value = "stream", idleTimeout = "1h")
    static class Stream implements StreamApi, ChildLifecycle {

        private final ChildKey key;

        Stream(ChildContext<Void> child) {
            this.key = child.key();
        }

        @Override
        public CompletableFuture<Void> follow() {
            closings.get(this.key).run();
            return CompletableFuture.completedFuture(null);
        }

    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({ Feed.class, Stream.class })
    static class Application {

    }

}
