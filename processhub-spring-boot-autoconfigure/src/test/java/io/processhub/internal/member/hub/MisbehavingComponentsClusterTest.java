package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import io.processhub.ChildError;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.DistributionStrategy;
import io.processhub.HubNotRunningException;
import io.processhub.ProcessHubEvent;
import io.processhub.RestartPolicy;
import io.processhub.StartResult;
import io.processhub.StopResult;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.support.TestApplications;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.processhub.support.TestApplications.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests misbehaving children, strategies and clusters. */
@Tag("supervision")
@Tag("distribution")
@Tag("cluster")
@Tag("extended")
class MisbehavingComponentsClusterTest {

    @AutoClose
    private final TestHubs hubs = new TestHubs();

    @Test
    void aChildWhoseExceptionCannotBePrintedIsRestartedAndCanBeStopped() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        TestMember member = this.hubs.join(() -> new TestChildTypes().with("odd", (child) -> {
            runs.incrementAndGet();
            throw new Unprintable();
        }));
        member.start("x", "odd");
        await().until(() -> runs.get() > 1);
        assertThat(get(member.template.stop("x")).errors()).isEmpty();
    }

    private static final class Unprintable extends RuntimeException {

        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new NullPointerException("in getMessage");
        }

    }

    @Test
    void childrenThatNewMemberCannotCreateReturnToOldMember() throws Exception {
        int children = 100;
        TestMember first = hubs.join(() -> new TestChildTypes().with("known", (child) -> Thread.sleep(Long.MAX_VALUE)));
        first.startAll("k", "known", children);
        this.hubs.join(TestChildTypes::new);
        await().until(() -> first.events.stream().anyMatch(ProcessHubEvent.ChildrenMigrated.class::isInstance));
        await().untilAsserted(() -> {
            assertThat(first.workers.running()).hasSize(children);
            assertThat(TestHubs.claims(first).values()).hasSize(children).containsOnly(first.id());
        });
    }

    @Test
    void childBlockedInConstructorIsStartingBlocksNoOtherAndCanBeStopped() throws Exception {
        CompletableFuture<@Nullable Void> ready = new CompletableFuture<>();
        TestMember member = this.hubs.join(() -> new TestChildTypes().slowToBuild("slow", ready));
        member.startAll(List.of(ChildSpec.of("a", "slow", null), ChildSpec.of("b", "slow", null)));
        member.start("x", "idle");
        await().until(() -> member.workers.running().size() == 1);
        await().until(() -> stateOf(member, "a") == Claim.State.STARTING);
        get(member.template.stop("b")).orThrow();
        ready.complete(null);
        await().until(() -> stateOf(member, "a") == Claim.State.RUNNING);
        this.hubs.awaitRunning(2);
    }

    private static Claim.State stateOf(TestMember member, String id) {
        return member.template.find(id).orElseThrow().active().orElseThrow().state();
    }

    @Test
    void registryReportsRootCause() throws Exception {
        RestartPolicy once = new RestartPolicy(RestartPolicy.Mode.PERMANENT, 0, Duration.ofSeconds(4),
                RestartPolicy.Backoff.NONE);
        try (TestHubs hubs = new TestHubs(once)) {
            TestMember member = hubs.join(() -> new TestChildTypes().with("odd", (child) -> {
                throw new IllegalStateException("outside", new IllegalArgumentException("inside"));
            }));
            member.start("x", "odd");
            await()
                .untilAsserted(() -> assertThat(member.template.find("x").orElseThrow().active().orElseThrow().error())
                    .contains("IllegalArgumentException: inside"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void aStrategyThatThrowsFailsTheStartAndNothingElse(boolean anError) throws Exception {
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        AtomicInteger runs = new AtomicInteger();
        try (TestHubs hubs = new TestHubs(RestartPolicy.DEFAULT, failingWith(failure))) {
            TestMember member = hubs.join(() -> new TestChildTypes().with("counted", (child) -> {
                runs.incrementAndGet();
                child.sleep(Duration.ofMillis(200));
                throw new IllegalStateException("boom");
            }));
            member.start("before", "counted");
            failure.set(anError ? new StackOverflowError() : new IllegalStateException("broken"));
            StartResult refused = get(member.template.start(ChildSpec.of("x", "idle", null)));
            assertThat(refused.errors()).singleElement()
                .isInstanceOfSatisfying(ChildError.Refused.class,
                        (error) -> assertThat(error.reason()).contains("distribution strategy failed"));
            int before = runs.get();
            await().until(() -> runs.get() > before);
            failure.set(null);
            member.start("x", "idle");
        }
    }

    private static DistributionStrategy failingWith(AtomicReference<@Nullable Throwable> failure) {
        DistributionStrategy ring = new ConsistentHashing();
        return (specs, members, copies) -> {
            switch (failure.get()) {
                case RuntimeException ex -> throw ex;
                case Error error -> throw error;
                case null, default -> {
                }
            }
            return ring.owners(specs, members, copies);
        };
    }

    @Test
    void unknownAndDuplicateOwnersFromStrategyAreIgnored() throws Exception {
        DistributionStrategy ring = new ConsistentHashing();
        DistributionStrategy odd = (specs, members, copies) -> {
            var owners = ring.owners(specs, members, copies);
            owners.replaceAll((key, owning) -> List.of(members.getFirst().withNode("nowhere"), members.getFirst(),
                    members.getFirst()));
            return owners;
        };
        try (TestHubs hubs = new TestHubs(RestartPolicy.DEFAULT, odd)) {
            TestMember member = hubs.join();
            member.start("x", "idle");
            hubs.awaitRunning(1);
        }
    }

    @Test
    void hubThatLosesItsClusterStopsAndFailsPendingRequests() throws Exception {
        CompletableFuture<@Nullable Void> release = new CompletableFuture<>();
        try {
            TestMember member = this.hubs.join(() -> new TestChildTypes().with("deaf", (child) -> release.join()));
            member.startAll(List.of(ChildSpec.of("x", "deaf", null), ChildSpec.of("y", "idle", null)));
            this.hubs.awaitRunning(2);
            CompletableFuture<StopResult> stop = member.template.stop("x");
            this.hubs.kill(member);
            await().until(() -> !member.hub.isAlive());
            assertThatExceptionOfType(ExecutionException.class)
                .isThrownBy(() -> stop.get(TestApplications.LONG.toSeconds(), TimeUnit.SECONDS))
                .withCauseInstanceOf(HubNotRunningException.class);
            await().until(() -> member.workers.running().size() == 1);
            release.complete(null);
            member.hub.stop(Duration.ofSeconds(60));
            assertThat(member.workers.running()).isEmpty();
        }
        finally {
            release.complete(null);
        }
    }

}
