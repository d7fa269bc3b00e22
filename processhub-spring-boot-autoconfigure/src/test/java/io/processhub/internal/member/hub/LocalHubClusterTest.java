package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.RestartPolicy;
import io.processhub.Scope;
import io.processhub.StartOptions;
import io.processhub.StartResult;
import io.processhub.StopResult;
import io.processhub.internal.core.synchronization.PubSub;
import io.processhub.support.LongRun;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.support.TestApplications.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

/** Tests hubs on real Hazelcast members in one JVM. */
@Tag("supervision")
@Tag("cluster")
@Tag("extended")
class LocalHubClusterTest {

    @AutoClose
    private final TestHubs hubs = new TestHubs();

    @Test
    void aSingleMemberStartsFindsAndStopsChildren() throws Exception {
        TestMember member = this.hubs.join();
        StartResult result = get(
                member.template.start(ChildSpec.of("EUR/USD", "idle", null).tag("fx").metadata("tenant", "acme")))
            .orThrow();
        assertThat(result.members()).containsExactly(member.id());
        ChildRecord row = member.template.find("EUR/USD").orElseThrow();
        assertThat(row.spec().metadata()).containsEntry("tenant", "acme");
        assertThat(member.template.withTag("fx")).containsExactly(row);
        assertThat(member.template.children(Scope.LOCAL)).containsExactly(row);
        this.hubs.awaitRunning(1);

        StopResult stopped = get(member.template.stop("EUR/USD")).orThrow();
        assertThat(stopped.stopped()).containsEntry(row.key(), List.of(member.id()));
        assertThat(member.workers.running()).isEmpty();
        assertThat(member.template.find("EUR/USD")).isEmpty();
        assertThat(member.template.withTag("fx")).isEmpty();
        assertThat(member.workers.destroyed()).isEqualTo(1);
    }

    @Test
    void newMemberKnowsAllChildrenAsSoonAsItHasStarted() throws Exception {
        try (TestHubs hubs = new TestHubs(new PubSub(Duration.ofHours(1)))) {
            hubs.join().startAll("c", "idle", 1000);
            for (int i = 0; i < 4; i++) {
                TestMember newcomer = hubs.join();
                assertThat(newcomer.template.children()).hasSize(1000);
                hubs.leave(newcomer);
            }
        }
    }

    @Test
    void theChildrenOfADeadMemberRunElsewhere() throws Exception {
        TestMember first = this.hubs.join();
        TestMember second = this.hubs.join(2);
        StartResult started = first.startAll("c", "idle", 1000);
        this.hubs.awaitRunning(1000);
        this.hubs.awaitBackups();
        Map<ChildKey, Claim> before = first.activeClaims();
        int held = second.workers.running().size();
        this.hubs.kill(second);
        this.hubs.awaitRunning(1000);
        assertThat(first.template.children()).filteredOn((row) -> row.epoch() > before.get(row.key()).epoch())
            .hasSize(held);
        await().until(() -> !second.hub.isAlive() && second.workers.running().isEmpty());

        assertThat(get(this.hubs.members().getLast().template.stopAll(started.ids())).errors()).isEmpty();
        this.hubs.awaitRunning(0);
    }

    @Test
    void noChildIsLostWhenTwoOfFourMembersDieTogether() throws Exception {
        TestMember first = this.hubs.join();
        TestMember second = this.hubs.join();
        TestMember third = this.hubs.join(2);
        first.startAll("c", "idle", 1000);
        this.hubs.awaitRunning(1000);
        this.hubs.kill(second);
        this.hubs.kill(third);
        this.hubs.awaitRunning(1000);
        this.hubs.kill(first);
        this.hubs.awaitRunning(1000);
    }

    @Test
    void concurrentStartsOfSameIdsRunOnceAndLosersLearnTheHolder() throws Exception {
        this.hubs.join(3);
        StartOptions options = StartOptions.defaults().checkExisting(false);
        List<CompletableFuture<StartResult>> calls = this.hubs.members()
            .parallelStream()
            .map((member) -> member.template.startAll(TestHubs.specs("c", "idle", 300), options))
            .toList();
        List<ChildError> errors = new ArrayList<>();
        Set<ChildKey> started = new HashSet<>();
        for (CompletableFuture<StartResult> call : calls) {
            StartResult result = get(call);
            result.started().keySet().forEach((key) -> assertThat(started.add(key)).isTrue());
            errors.addAll(result.errors());
        }
        Map<ChildKey, MemberId> running = this.hubs.awaitRunning(300);
        assertThat(started).hasSize(300);
        assertThat(errors).hasSize(600)
            .allSatisfy((error) -> assertThat(error).isInstanceOfSatisfying(ChildError.AlreadyExists.class,
                    (exists) -> assertThat(exists.holders()).extracting(Claim::member)
                        .containsExactly(running.get(exists.key()))));
    }

    @Test
    void registryIsAccurateAfterRestartStormAndExhaustedChildrenAreParked() throws Exception {
        RestartPolicy policy = new RestartPolicy(RestartPolicy.Mode.PERMANENT, 3, Duration.ofSeconds(60),
                new RestartPolicy.Backoff(Duration.ofMillis(5), 2, Duration.ofMillis(20), 0.2));
        try (TestHubs hubs = new TestHubs(policy)) {
            for (int i = 0; i < 3; i++) {
                hubs.join(() -> new TestChildTypes().with("recovers", (child) -> {
                    if (child.incarnation() <= 3) {
                        throw new IllegalStateException("not yet");
                    }
                    Thread.sleep(Long.MAX_VALUE);
                }).with("doomed", (child) -> {
                    throw new IllegalStateException("never");
                }));
            }
            List<ChildSpec> specs = IntStream.range(0, 1000)
                .mapToObj((i) -> ChildSpec.of("s" + i, (i % 10 == 0) ? "doomed" : "recovers", null))
                .toList();
            hubs.members().getLast().startAll(specs);
            await().until(() -> hubs.running().size() == 900);
            for (TestMember member : hubs.members()) {
                await().untilAsserted(() -> {
                    assertStormIsOver(member);
                    Map<ChildKey, MemberId> running = hubs.running();
                    assertThat(running).hasSize(900);
                    assertThat(TestHubs.claims(member)).containsAllEntriesOf(running);
                });
            }
            await().untilAsserted(() -> assertThat(hubs.events(ProcessHubEvent.ChildParked.class)).hasSize(100));
        }
    }

    private static void assertStormIsOver(TestMember member) {
        assertThat(member.template.children()).hasSize(1000).allSatisfy((row) -> {
            Claim claim = row.active().orElseThrow();
            assertThat(claim.incarnation()).isEqualTo(4);
            if (row.spec().type().equals("doomed")) {
                assertThat(claim.state()).isEqualTo(Claim.State.FAILED);
                assertThat(claim.error()).contains("IllegalStateException: never").contains("3 restarts");
            }
            else {
                assertThat(claim.state()).isEqualTo(Claim.State.RUNNING);
            }
        });
    }

    @Test
    void aChildThatReturnsIsRemovedEverywhereUnlessItIsPermanent() throws Exception {
        TestMember first = this.hubs.join(() -> new TestChildTypes().with("short", (child) -> {
        }));
        this.hubs.join(() -> new TestChildTypes().with("short", (child) -> {
        }));
        RestartPolicy once = RestartPolicy.DEFAULT.withMode(RestartPolicy.Mode.TRANSIENT);
        first.startAll(TestHubs.specs("t", "short", 20).stream().map((spec) -> spec.restart(once)).toList());
        this.hubs.awaitRunning(0);
        await().untilAsserted(
                () -> this.hubs.members().forEach((member) -> assertThat(member.template.children()).isEmpty()));
        assertThat(this.hubs.built()).isEqualTo(20);
    }

    @Test
    void aChildThatIgnoresItsInterruptIsReportedAndKeepsItsClaimUntilItEnds() throws Exception {
        CompletableFuture<Void> release = new CompletableFuture<>();
        try {
            TestMember member = this.hubs.join(() -> new TestChildTypes().with("deaf", (child) -> release.join()));
            member.startAll(List.of(ChildSpec.of("deaf", "deaf", null).shutdown(Duration.ofMillis(50)),
                    ChildSpec.of("other", "idle", null)));
            this.hubs.awaitRunning(2);
            CompletableFuture<StopResult> stop = member.template.stop("deaf");
            await().until(() -> member.events(ProcessHubEvent.ChildStuck.class)
                .stream()
                .anyMatch((stuck) -> stuck.stack().contains(LocalHubClusterTest.class.getName())));
            assertThat(stop).isNotDone();
            get(member.template.stop("other")).orThrow();
            release.complete(null);
            assertThat(get(stop).orThrow().ids()).containsExactly("deaf");
        }
        finally {
            release.complete(null);
        }
    }

    @Test
    void invalidRequestsAreRejectedWithoutPartialEffects() throws Exception {
        TestMember member = this.hubs.join();
        assertThatIllegalArgumentException().isThrownBy(() -> member.template.startAll(List.of()))
            .withMessageContaining("specs: empty (expected: at least one)");
        assertThatIllegalArgumentException().isThrownBy(() -> member.template.stop(" "))
            .withMessageContaining("child id: blank");
        assertThatIllegalArgumentException().isThrownBy(() -> ChildSpec.of("x".repeat(10_000), "idle", null))
            .withMessageContaining("10000 characters");
        StartResult twice = get(
                member.template.startAll(List.of(ChildSpec.of("a", "idle", null), ChildSpec.of("a", "idle", null))));
        assertThat(twice.ids()).containsExactly("a");
        assertThat(twice.errors()).containsExactly(new ChildError.Duplicate(ChildKey.of("a")));
        StartResult existing = get(
                member.template.startAll(List.of(ChildSpec.of("b", "idle", null), ChildSpec.of("a", "idle", null))));
        assertThat(existing.started()).isEmpty();
        assertThat(existing.errors()).singleElement().isInstanceOf(ChildError.AlreadyExists.class);
        StartResult rolledBack = get(
                member.template.startAll(List.of(ChildSpec.of("b", "idle", null), ChildSpec.of("c", "unknown", null)),
                        StartOptions.defaults().onFailure(StartOptions.OnFailure.ROLLBACK)));
        assertThat(rolledBack.rolledBack()).isTrue();
        assertThat(rolledBack.ids()).containsExactly("b");
        assertThat(rolledBack.errors()).singleElement()
            .satisfies((error) -> assertThat(error.message()).contains("unknown type 'unknown' (known: idle)"));
        assertThat(member.template.children()).extracting(ChildRecord::key).containsExactly(ChildKey.of("a"));
        assertThat(get(member.template.stop("nobody")).errors())
            .containsExactly(new ChildError.NotFound(ChildKey.of("nobody")));
    }

    /** The duration is measured separately by {@code benchmarks/run growth}. */
    @Test
    @Tag("scaled")
    void manyThousandChildrenStartInOneCallAndEveryMemberKnowsWhereTheyRun() throws Exception {
        int children = LongRun.size(3000, 100_000);
        TestMember first = this.hubs.join(3);
        StartOptions patient = StartOptions.defaults().timeout(Duration.ofMinutes(5));
        StartResult result = first.template.startAll(TestHubs.specs("c", "idle", children), patient)
            .get(5, TimeUnit.MINUTES)
            .orThrow();
        assertThat(result.ids()).hasSize(children);
        Map<ChildKey, MemberId> running = this.hubs.awaitRunning(children);
        assertThat(new HashSet<>(running.values())).hasSize(3);
    }

}
