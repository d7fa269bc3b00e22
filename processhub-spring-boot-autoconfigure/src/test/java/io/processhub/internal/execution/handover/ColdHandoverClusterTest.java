package io.processhub.internal.execution.handover;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubEvent;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Moves a child that never saves a checkpoint between two members under cold swap. */
@Tag("handover")
@Tag("state")
class ColdHandoverClusterTest {

    @Test
    void stateIsHandedOverUnlessTheChildIsNotReadyOrTheExportFails() {
        try (ClusterTestKit cluster = start()) {
            CounterApi counter = counter(cluster, "a");
            move(cluster);
            assertThat(counter.increment()).isEqualTo(2);
            assertStays(cluster, "unready", Behavior.NOT_READY, "it is not ready to move");
            assertStays(cluster, "failing", Behavior.EXPORT_FAILS, "exportState failed");
            cluster.leave(cluster.awaitRunning("unready"));
            assertThat(cluster.hub().client(CounterApi.class, "unready").increment())
                .as("a leaving member does not wait")
                .isEqualTo(3);
        }
    }

    private static void assertStays(ClusterTestKit cluster, String id, Behavior behavior, String reason) {
        CounterApi counter = counter(cluster, id);
        counter.behave(behavior);
        TestMember holder = cluster.awaitRunning(id);
        assertThat(requestMove(cluster, id)).isNotCompleted();
        await().until(() -> holder.bean(Application.class).deferrals.getOrDefault(id, "").contains(reason));
        assertThat(counter.increment()).isEqualTo(2);
        assertThat(cluster.awaitRunning(id)).isSameAs(holder);
    }

    @Tag("extended")
    @ParameterizedTest
    @CsvSource({ "EXPORT_FAILS, processhub.migration.hot-swap.on-handover-failure=move-without-state",
            "NOT_READY, processhub.migration.cold-swap.handover=false" })
    void childMovesWithoutItsStateOnlyIfThatIsConfigured(Behavior behavior, String properties) {
        try (ClusterTestKit cluster = start(properties.split(" "))) {
            CounterApi counter = counter(cluster, "a");
            counter.behave(behavior);
            move(cluster);
            assertThat(counter.increment()).isEqualTo(1);
        }
    }

    private static ClusterTestKit start(String... properties) {
        return TestApplications.kit(Application.class)

            .properties(properties)
            .start(2);
    }

    private static CounterApi counter(ClusterTestKit cluster, String id) {
        cluster.hub().start(ChildSpec.of(id, "counter", null)).join().orThrow();
        CounterApi counter = cluster.hub().client(CounterApi.class, id);
        counter.increment();
        return counter;
    }

    private static void move(ClusterTestKit cluster) {
        TestMember from = cluster.awaitRunning("a");
        requestMove(cluster, "a").join();
        cluster.awaitRunningElsewhere("a", from);
    }

    private static CompletableFuture<Void> requestMove(ClusterTestKit cluster, String id) {
        TestMember from = cluster.awaitRunning(id);
        TestMember to = cluster.members().stream().filter((member) -> member != from).findFirst().orElseThrow();
        return from.hub().move(id, to.hub().localMember().id());
    }

    @PlainApplication
    @Import(Counter.class)
    static class Application {

        private final Map<String, String> deferrals = new ConcurrentHashMap<>();

        @EventListener
        void on(ProcessHubEvent.MigrationDeferred event) {
            this.deferrals.put(event.key().value(), event.reason());
        }

    }

    enum Behavior {

        WORKS, NOT_READY, EXPORT_FAILS

    }

    interface CounterApi {

        int increment();

        void behave(Behavior behavior);

    }

    @HubProcess("counter")
    static class Counter implements CounterApi, Handover<Integer> {

        private final AtomicInteger count = new AtomicInteger();

        private volatile Behavior behavior = Behavior.WORKS;

        @Override
        public int increment() {
            return this.count.incrementAndGet();
        }

        @Override
        public void behave(Behavior behavior) {
            this.behavior = behavior;
        }

        @Override
        public boolean readyToMove() {
            return this.behavior != Behavior.NOT_READY;
        }

        @Override
        public Integer exportState() {
            if (this.behavior == Behavior.EXPORT_FAILS) {
                throw new IllegalStateException("not now");
            }
            return this.count.get();
        }

        @Override
        public void importState(Integer state) {
            this.count.set(state);
        }

    }

}
