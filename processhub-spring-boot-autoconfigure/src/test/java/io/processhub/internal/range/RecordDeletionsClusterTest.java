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
import io.processhub.HubEntity;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.internal.call.CallRoutes;
import io.processhub.internal.call.IncomingCalls;
import io.processhub.internal.hub.LocalHub;
import io.processhub.internal.mailbox.ChildMailbox;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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

    private static ClusterTestKit start(int members) {
        return TestApplications.kit(Application.class)
            .properties("spring.datasource.url=" + H2Databases.url(), "processhub.durability.store=jdbc",
                    "processhub.distribution.strategy=bounded-load",
                    "processhub.migration.hot-swap.max-defer-time=100ms")
            .start(members);
    }

    private static FeedApi feed(TestMember member, String id) {
        return member.hub().entity(FeedApi.class, id, PATIENT);
    }

    private static boolean isAlive(TestMember member, String id) {
        return member.bean(LocalHub.class).alive().contains(key(id));
    }

    private static boolean hasRecord(TestMember member, String id) {
        return member.bean(LocalHub.class).ownership().registry().find(key(id)).isPresent();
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

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Feed.class)
    static class Application {

    }

}
