package io.processhub.internal.execution.handover;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubEvent.ChildrenMigrated;
import io.processhub.ProcessHubEvent.HandoverDelivered;
import io.processhub.ProcessHubEvent.HandoverOutcome;
import io.processhub.ProcessHubEvent.MigrationDeferred;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.internal.storage.state.HandoverSettings;
import io.processhub.internal.storage.state.HandoverSettings.OnFailure;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.logging.LogText;
import io.processhub.support.MemoryStateStore;
import io.processhub.support.Tally;
import io.processhub.support.TallyApi;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import io.processhub.support.TestStateSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests children that migrate with their state, or stay because the handover fails. */
@Tag("handover")
@Tag("state")
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class HandoverClusterTest {

    private static final int CHILDREN = 24;

    private final TestHubs hubs = new TestHubs(new HotSwap(true));

    private final Tally.Behavior behavior = new Tally.Behavior();

    private final Tally.Behavior targetBehavior = new Tally.Behavior();

    @AfterEach
    void close() {
        this.behavior.unblocked.countDown();
        this.hubs.close();
    }

    private void configureHandover(Duration wait, OnFailure onFailure) {
        this.hubs.withStateSettings((store) -> TestStateSettings.of(store, new JsonStateSerializer(ValueJson.PLAIN),
                StateSettings.DEFAULT_MAX_STATE_SIZE, new HandoverSettings(wait, onFailure)));
    }

    /** Start one member whose children have counted to different numbers. */
    private TestMember counting() throws Exception {
        TestMember member = this.hubs.join(this.behavior);
        member.startAll(TestHubs.specs("t", "tally", CHILDREN)
            .stream()
            .map((spec) -> spec.metadata("id", spec.key().value()))
            .toList());
        for (int i = 0; i < CHILDREN; i++) {
            for (int n = 0; n < i; n++) {
                member.tally(i).count();
            }
        }
        this.hubs.awaitRunning(CHILDREN);
        return member;
    }

    private static List<Long> counts(TestMember member) {
        return IntStream.range(0, CHILDREN).mapToObj((i) -> member.tally(i).value()).toList();
    }

    private static List<Long> zeroTo(int end) {
        return IntStream.range(0, end).mapToObj((i) -> (long) i).toList();
    }

    @Test
    void migratedChildrenKeepTheirStateAndUsePrewarmedBeans() throws Exception {
        TestMember first = counting();
        TestMember second = this.hubs.join(this.targetBehavior);
        await().until(() -> second.workers.running().size() > 1);
        await().until(() -> !first.template.isLocked());
        Map<ChildKey, ?> after = this.hubs.awaitRunning(CHILDREN);
        assertThat(after).hasSize(CHILDREN);
        assertThat(counts(second)).isEqualTo(zeroTo(CHILDREN));
        int moved = second.workers.running().size();
        await().untilAsserted(() -> {
            assertThat(first.events(HandoverDelivered.class)).hasSize(moved)
                .allSatisfy((event) -> assertThat(event.outcome()).isEqualTo(HandoverOutcome.DELIVERED))
                .allSatisfy((event) -> assertThat(event.reason()).isNull());
            assertThat(this.targetBehavior.built.get()).isEqualTo(moved);
            assertThat(first.workers.destroyed()).isEqualTo(moved);
            assertThat(this.hubs.events(ChildrenMigrated.class)).flatMap(ChildrenMigrated::keys)
                .containsAll(second.workers.running().keySet());
        });
        assertThat(second.template.children())
            .allMatch((row) -> row.key().value().equals(row.spec().metadata().get("id")));
        this.hubs.leave(second);
        this.hubs.awaitRunning(CHILDREN);
        assertThat(second.events).hasAtLeastOneElementOfType(ProcessHubEvent.HubStopping.class)
            .hasAtLeastOneElementOfType(ProcessHubEvent.DrainCompleted.class);
        await().until(() -> first.events.contains(new ProcessHubEvent.MemberLeft(second.hub.localMember())));
        assertThat(counts(first)).isEqualTo(zeroTo(CHILDREN));
    }

    @Test
    void callsWhileChildrenMoveAreAllCountedOnce() throws Exception {
        TestMember first = counting();
        List<CompletableFuture<?>> callers = new ArrayList<>();
        int calls = 200;
        for (int i = 0; i < CHILDREN; i++) {
            TallyApi tally = first.tally(i);
            callers.add(CompletableFuture.runAsync(() -> {
                for (int n = 0; n < calls; n++) {
                    tally.count();
                }
            }, Thread::startVirtualThread));
        }
        TestMember second = this.hubs.join(this.targetBehavior);
        for (CompletableFuture<?> caller : callers) {
            caller.get(60, TimeUnit.SECONDS);
        }
        await().until(() -> second.workers.running().size() > 1);
        await().until(() -> !first.template.isLocked());
        this.hubs.awaitRunning(CHILDREN);
        assertThat(counts(first)).isEqualTo(zeroTo(CHILDREN).stream().map((count) -> count + calls).toList());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "WORKS")
    void childStaysWithItsStateWhenExportFails(Tally.Export how, CapturedOutput output) throws Exception {
        configureHandover((how == Tally.Export.BLOCKS) ? Duration.ofMillis(300) : Duration.ofSeconds(30),
                OnFailure.STAY);
        TestMember first = counting();
        Map<ChildKey, ChildContext<?>> before = first.workers.running();
        Map<ChildKey, Claim> claims = first.activeClaims();
        this.behavior.export = how;
        TestMember second = this.hubs.join(this.targetBehavior);
        await().until(() -> first.events(HandoverDelivered.class).size() > 1);
        List<HandoverDelivered> refused = first.events(HandoverDelivered.class);
        assertThat(refused).allSatisfy((event) -> {
            assertThat(event.outcome()).isEqualTo(HandoverOutcome.REFUSED);
            assertThat(event.reason()).contains(expected(how));
            assertThat(output).contains("Failed to hand over the state of child " + event.key()
                    + "; the child stays on this member (processhub.migration.hot-swap.on-handover-failure): "
                    + LogText.inLine(String.valueOf(event.reason())));
        });
        await().untilAsserted(() -> assertThat(first.events(MigrationDeferred.class)).extracting(MigrationDeferred::key)
            .containsAll(refused.stream().map(HandoverDelivered::key).toList()));
        assertThat(counts(second)).isEqualTo(zeroTo(CHILDREN));
        await().untilAsserted(() -> assertThat(first.workers.running()).containsExactlyInAnyOrderEntriesOf(before));
        assertThat(second.workers.running()).isEmpty();
        assertThat(this.behavior.built.get()).as("no bean was recreated").isEqualTo(CHILDREN);
        await().until(() -> before.values().stream().allMatch(ChildContext::isActive));
        assertThat(first.activeClaims()).isEqualTo(claims);
        assertThat(second.tally(0).count()).isEqualTo(1);
    }

    private static String expected(Tally.Export how) {
        return switch (how) {
            case THROWS -> "exportState failed: java.lang.IllegalStateException: not this time";
            case BLOCKS -> "exportState did not return within 300 ms";
            case IS_TOO_LARGE -> "bytes (expected: at most 1048576, which is processhub.max-state-size)";
            case IS_UNSERIALIZABLE -> "cannot be serialized";
            case IS_NULL -> "the state is null and cannot be saved";
            case WORKS -> throw new IllegalArgumentException();
        };
    }

    @Test
    void childStaysWithItsStateWhenStoreWriteFails() throws Exception {
        MemoryStateStore failing = new MemoryStateStore();
        this.hubs.withStateSettings((store) -> TestStateSettings.of(failing, new JsonStateSerializer(ValueJson.PLAIN),
                1000, new HandoverSettings(Duration.ofMillis(300), OnFailure.STAY)));
        TestMember first = counting();
        failing.fail(true);
        this.hubs.join(this.targetBehavior);
        await().until(() -> first.events(HandoverDelivered.class).size() > 1);
        assertThat(first.events(HandoverDelivered.class)).allSatisfy((event) -> {
            assertThat(event.outcome()).isEqualTo(HandoverOutcome.REFUSED);
            assertThat(event.reason()).isEqualTo(
                    "the state was not written within 300 ms (processhub.migration.hot-swap.handover-data-wait)");
        });
        assertThat(counts(first)).isEqualTo(zeroTo(CHILDREN));
        assertThat(this.behavior.built.get()).isEqualTo(CHILDREN);
    }

    @Test
    void aChildMayMoveWithoutItsStateIfItIsConfiguredSo() throws Exception {
        configureHandover(Duration.ofSeconds(30), OnFailure.MOVE_WITHOUT_STATE);
        TestMember first = counting();
        for (int i = 0; i < CHILDREN; i++) {
            first.tally(i).checkpoint();
            first.tally(i).count();
        }
        this.behavior.export = Tally.Export.THROWS;
        TestMember second = this.hubs.join(this.targetBehavior);
        await().until(() -> second.workers.running().size() > 1);
        await().until(() -> !first.template.isLocked());
        this.hubs.awaitRunning(CHILDREN);
        Set<ChildKey> moved = second.workers.running().keySet();
        await().untilAsserted(
                () -> assertThat(first.events(HandoverDelivered.class)).extracting(HandoverDelivered::outcome)
                    .containsOnly(HandoverOutcome.WITHOUT_STATE)
                    .hasSameSizeAs(moved));
        for (int i = 0; i < CHILDREN; i++) {
            assertThat(first.tally(i).value()).isEqualTo(moved.contains(ChildKey.of("t" + i)) ? i : i + 1);
        }
    }

    @Test
    void childrenNotHandedOverInTimeAreLoggedAndTakenOver(CapturedOutput output) throws Exception {
        TestMember first = counting();
        for (int i = 0; i < CHILDREN; i++) {
            first.tally(i).checkpoint();
        }
        TestMember second = this.hubs.join(this.targetBehavior);
        await().until(() -> second.workers.running().size() > 1);
        await().until(() -> !first.template.isLocked());
        Set<ChildKey> moved = this.hubs.awaitRunning(CHILDREN).keySet();
        assertThat(moved).hasSize(CHILDREN);
        int left = first.workers.running().size();
        this.behavior.export = Tally.Export.BLOCKS;
        this.hubs.leave(first, Duration.ofMillis(500));
        this.hubs.awaitRunning(CHILDREN);
        assertThat(second.workers.running()).hasSize(CHILDREN);
        assertThat(counts(second)).isEqualTo(zeroTo(CHILDREN));
        assertThat(output).contains(left + " children could not be handed over within 500 ms");
    }

    @Test
    void childThatIsNotReadyToMoveKeepsRunning() throws Exception {
        TestMember first = counting();
        this.behavior.ready = false;
        TestMember second = this.hubs.join(this.targetBehavior);
        await().until(() -> first.events(MigrationDeferred.class).size() > 1);
        assertThat(first.events(MigrationDeferred.class))
            .allSatisfy((event) -> assertThat(event.reason()).isEqualTo("it is not ready to move"));
        assertThat(second.workers.running()).isEmpty();
        assertThat(this.behavior.runs.get()).isEqualTo(CHILDREN);
        assertThat(first.events(HandoverDelivered.class)).isEmpty();
        assertThat(counts(second)).isEqualTo(zeroTo(CHILDREN));
    }

    @Test
    void aStopWinsOverAMoveThatWaitsForTheState() throws Exception {
        configureHandover(Duration.ofMinutes(10), OnFailure.STAY);
        TestMember first = counting();
        this.behavior.export = Tally.Export.BLOCKS;
        this.hubs.join(this.targetBehavior);
        assertThat(this.behavior.exporting.await(60, TimeUnit.SECONDS)).isTrue();
        first.template.stopAll(IntStream.range(0, CHILDREN).mapToObj((i) -> "t" + i).toList())
            .get(60, TimeUnit.SECONDS)
            .orThrow();
        assertThat(first.workers.running()).isEmpty();
        assertThat(first.template.children()).isEmpty();
    }

}
