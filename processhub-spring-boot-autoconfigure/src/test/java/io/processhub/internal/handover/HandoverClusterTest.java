package io.processhub.internal.handover;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubEvent.ChildrenMigrated;
import io.processhub.ProcessHubEvent.HandoverDelivered;
import io.processhub.ProcessHubEvent.HandoverOutcome;
import io.processhub.ProcessHubEvent.MigrationDeferred;
import io.processhub.internal.json.JsonStateSerializer;
import io.processhub.internal.logging.LogText;
import io.processhub.internal.state.HandoverSettings;
import io.processhub.internal.state.HandoverSettings.OnFailure;
import io.processhub.internal.state.StateSettings;
import io.processhub.migration.HotSwap;
import io.processhub.support.MemoryStateStore;
import io.processhub.support.Tally;
import io.processhub.support.TallyApi;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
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
        this.hubs.withStateSettings((store) -> new StateSettings(store, new JsonStateSerializer(),
                StateSettings.DEFAULT_MAX_STATE_SIZE, new HandoverSettings(wait, onFailure)));
    }

    private TestMember join(Tally.Behavior habits) throws InterruptedException {
        return this.hubs.join("tally", (workers) -> new Tally(workers, habits));
    }

    /** Start one member whose children have counted to different numbers. */
    private TestMember counting() throws Exception {
        TestMember member = join(this.behavior);
        member.template
            .startAll(IntStream.range(0, CHILDREN)
                .mapToObj((i) -> ChildSpec.of("t" + i, "tally", null).metadata("number", "" + i))
                .toList())
            .get(30, TimeUnit.SECONDS)
            .orThrow();
        for (int i = 0; i < CHILDREN; i++) {
            for (int n = 0; n < i; n++) {
                tally(member, i).count();
            }
        }
        return member;
    }

    private static TallyApi tally(TestMember member, int number) {
        return member.template.client(TallyApi.class, "t" + number);
    }

    private static List<Long> counts(TestMember member) {
        List<Long> counts = new ArrayList<>();
        for (int i = 0; i < CHILDREN; i++) {
            counts.add(tally(member, i).value());
        }
        return counts;
    }

    private static List<Long> zeroTo(int end) {
        return IntStream.range(0, end).mapToObj((i) -> (long) i).toList();
    }

    private static List<HandoverDelivered> handovers(TestMember member) {
        return events(member, HandoverDelivered.class);
    }

    private static <E extends ProcessHubEvent> List<E> events(TestMember member, Class<E> type) {
        return member.events.stream().filter(type::isInstance).map(type::cast).toList();
    }

    @Test
    void migratedChildrenKeepTheirStateAndUsePrewarmedBeans() throws Exception {
        TestMember first = counting();
        TestMember second = join(this.targetBehavior);
        await().until(() -> second.workers.running().size() > 3);
        await().until(() -> !first.template.isLocked());
        Map<ChildKey, ?> after = this.hubs.awaitRunning(CHILDREN);
        assertThat(after).hasSize(CHILDREN);
        assertThat(counts(second)).isEqualTo(zeroTo(CHILDREN));
        int moved = second.workers.running().size();
        await().untilAsserted(() -> {
            assertThat(handovers(first)).hasSize(moved)
                .allSatisfy((event) -> assertThat(event.outcome()).isEqualTo(HandoverOutcome.DELIVERED))
                .allSatisfy((event) -> assertThat(event.reason()).isNull());
            assertThat(this.targetBehavior.built.get()).isEqualTo(moved);
            assertThat(first.workers.destroyed()).isEqualTo(moved);
            assertThat(Stream.of(first, second).flatMap((member) -> events(member, ChildrenMigrated.class).stream()))
                .flatMap(ChildrenMigrated::keys)
                .containsAll(second.workers.running().keySet());
        });
        assertThat(second.template.children())
            .allMatch((row) -> row.key().value().equals("t" + row.spec().metadata().get("number")));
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
            TallyApi tally = tally(first, i);
            callers.add(CompletableFuture.runAsync(() -> {
                for (int n = 0; n < calls; n++) {
                    tally.count();
                }
            }, Thread::startVirtualThread));
        }
        TestMember second = join(this.targetBehavior);
        for (CompletableFuture<?> caller : callers) {
            caller.get(60, TimeUnit.SECONDS);
        }
        await().until(() -> second.workers.running().size() > 3);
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
        Map<ChildKey, Claim> claims = claims(first);
        this.behavior.export = how;
        TestMember second = join(this.targetBehavior);
        await().until(() -> handovers(first).size() > 3);
        List<HandoverDelivered> refused = handovers(first);
        assertThat(refused).allSatisfy((event) -> {
            assertThat(event.outcome()).isEqualTo(HandoverOutcome.REFUSED);
            assertThat(event.reason()).contains(expected(how));
            assertThat(output).contains("Failed to hand over the state of child " + event.key()
                    + "; the child stays on this member (processhub.migration.hot-swap.on-handover-failure): "
                    + LogText.inLine(String.valueOf(event.reason())));
        });
        await()
            .untilAsserted(() -> assertThat(events(first, MigrationDeferred.class)).extracting(MigrationDeferred::key)
                .containsAll(refused.stream().map(HandoverDelivered::key).toList()));
        assertThat(counts(second)).isEqualTo(zeroTo(CHILDREN));
        await().untilAsserted(() -> assertThat(first.workers.running()).containsExactlyInAnyOrderEntriesOf(before));
        assertThat(second.workers.running()).isEmpty();
        assertThat(this.behavior.built.get()).as("no bean was recreated").isEqualTo(CHILDREN);
        await().until(() -> before.values().stream().allMatch(ChildContext::isActive));
        assertThat(claims(first)).isEqualTo(claims);
        assertThat(tally(second, 0).count()).isEqualTo(1);
    }

    private static Map<ChildKey, Claim> claims(TestMember member) {
        Map<ChildKey, Claim> claims = new HashMap<>();
        for (ChildRecord row : member.template.children()) {
            claims.put(row.key(), row.active().orElseThrow());
        }
        return claims;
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
        this.hubs.withStateSettings((store) -> new StateSettings(failing, new JsonStateSerializer(), 1000,
                new HandoverSettings(Duration.ofMillis(300), OnFailure.STAY)));
        TestMember first = counting();
        failing.fail(true);
        join(this.targetBehavior);
        await().until(() -> handovers(first).size() > 3);
        assertThat(handovers(first)).allSatisfy((event) -> {
            assertThat(event.outcome()).isEqualTo(HandoverOutcome.REFUSED);
            assertThat(event.reason()).isEqualTo("the state was not written within 300 ms");
        });
        assertThat(counts(first)).isEqualTo(zeroTo(CHILDREN));
        assertThat(this.behavior.built.get()).isEqualTo(CHILDREN);
    }

    @Test
    void aChildMayMoveWithoutItsStateIfItIsConfiguredSo() throws Exception {
        configureHandover(Duration.ofSeconds(30), OnFailure.MOVE_WITHOUT_STATE);
        TestMember first = counting();
        for (int i = 0; i < CHILDREN; i++) {
            tally(first, i).checkpoint();
            tally(first, i).count();
        }
        this.behavior.export = Tally.Export.THROWS;
        TestMember second = join(this.targetBehavior);
        await().until(() -> second.workers.running().size() > 3);
        await().until(() -> !first.template.isLocked());
        this.hubs.awaitRunning(CHILDREN);
        Set<ChildKey> moved = second.workers.running().keySet();
        assertThat(handovers(first)).extracting(HandoverDelivered::outcome)
            .containsOnly(HandoverOutcome.WITHOUT_STATE)
            .hasSameSizeAs(moved);
        for (int i = 0; i < CHILDREN; i++) {
            assertThat(tally(first, i).value()).isEqualTo(moved.contains(ChildKey.of("t" + i)) ? i : i + 1);
        }
    }

    @Test
    void childrenNotHandedOverInTimeAreLoggedAndTakenOver(CapturedOutput output) throws Exception {
        TestMember first = counting();
        for (int i = 0; i < CHILDREN; i++) {
            tally(first, i).checkpoint();
        }
        TestMember second = join(this.targetBehavior);
        await().until(() -> second.workers.running().size() > 3);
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
        TestMember second = join(this.targetBehavior);
        await().until(() -> events(first, MigrationDeferred.class).size() > 3);
        assertThat(events(first, MigrationDeferred.class))
            .allSatisfy((event) -> assertThat(event.reason()).isEqualTo("it is not ready to move"));
        assertThat(second.workers.running()).isEmpty();
        assertThat(this.behavior.runs.get()).isEqualTo(CHILDREN);
        assertThat(handovers(first)).isEmpty();
        assertThat(counts(second)).isEqualTo(zeroTo(CHILDREN));
    }

    @Test
    void aStopWinsOverAMoveThatWaitsForTheState() throws Exception {
        configureHandover(Duration.ofMinutes(10), OnFailure.STAY);
        TestMember first = counting();
        this.behavior.export = Tally.Export.BLOCKS;
        join(this.targetBehavior);
        assertThat(this.behavior.exporting.await(60, TimeUnit.SECONDS)).isTrue();
        first.template.stopAll(IntStream.range(0, CHILDREN).mapToObj((i) -> "t" + i).toList())
            .get(60, TimeUnit.SECONDS)
            .orThrow();
        assertThat(first.workers.running()).isEmpty();
        assertThat(first.template.children()).isEmpty();
    }

}
