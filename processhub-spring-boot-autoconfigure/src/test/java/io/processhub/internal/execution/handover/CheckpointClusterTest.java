package io.processhub.internal.execution.handover;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.ChildStateException;
import io.processhub.RestartPolicy;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.hazelcast.map.HazelcastStateStore;
import io.processhub.internal.storage.state.CheckpointCounts;
import io.processhub.internal.storage.state.HandoverSettings;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateStore;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.runtime.StoredState;
import io.processhub.support.MemoryStateStore;
import io.processhub.support.Tally;
import io.processhub.support.TallyApi;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import io.processhub.support.TestStateSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.test.util.ReflectionTestUtils;

import static io.processhub.support.TestApplications.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that children resume from their checkpoints, on real Hazelcast members. */
@Tag("state")
@Tag("extended")
class CheckpointClusterTest {

    private static final RestartPolicy FAST = new RestartPolicy(RestartPolicy.Mode.PERMANENT, 100,
            Duration.ofMinutes(1), new RestartPolicy.Backoff(Duration.ofMillis(50), 1, Duration.ofMillis(50), 0));

    private final TestHubs hubs = new TestHubs(FAST);

    private final Tally.Behavior behavior = new Tally.Behavior();

    @AfterEach
    void close() {
        this.behavior.unblocked.countDown();
        this.hubs.close();
    }

    private static TallyApi start(TestMember member, String key) {
        member.start(key, "tally");
        return member.template.client(TallyApi.class, key);
    }

    private static TallyApi startAndCheckpointOne(TestMember member, String key) throws Exception {
        TallyApi tally = start(member, key);
        tally.count();
        tally.checkpoint();
        return tally;
    }

    private static ChildContext<?> running(TestMember member, String key) {
        return await().until(() -> member.workers.running().get(ChildKey.of(key)), Objects::nonNull);
    }

    /** Make the member's only child fail. */
    private static void failAll(TestMember member) {
        await().until(() -> member.workers.running().size() == 1);
        member.workers.failAll();
    }

    private static ChildRecord awaitAllWritten(TestMember member, String key) {
        await().untilAsserted(() -> assertThat(member.hub.inspector().checkpoints().written()).isPositive()
            .isEqualTo(member.hub.inspector().checkpoints().taken()));
        return member.template.find(key).orElseThrow();
    }

    @Test
    void aTakeoverBeginsWithTheNewestCheckpoint() throws Exception {
        TestMember first = this.hubs.join(this.behavior);
        TestMember second = this.hubs.join(this.behavior);
        List<String> keys = IntStream.range(0, 40).mapToObj((i) -> "t" + i).toList();
        for (String key : keys) {
            TallyApi tally = start(first, key);
            for (int i = 0; i < 3; i++) {
                tally.count();
                tally.checkpoint();
            }
        }
        for (TestMember member : this.hubs.members()) {
            await().until(() -> member.workers.running().size() > 0);
        }
        int held = second.workers.running().size();
        assertThat(held).isBetween(1, 39);
        await().untilAsserted(() -> assertThat(counts(first, keys)).containsOnly(3L));
        this.hubs.awaitBackups();
        this.hubs.kill(second);
        this.hubs.awaitRunning(40);
        for (String key : keys) {
            assertThat(first.template.client(TallyApi.class, key).value()).isEqualTo(3);
        }
    }

    /** Return each child's count as currently saved in the store. */
    private static List<Long> counts(TestMember member, List<String> keys) throws Exception {
        HazelcastStateStore store = new HazelcastStateStore(member.instance, "test",
                HazelcastRegistryMap.DEFAULT_TIMEOUT, () -> Duration.ZERO);
        List<Long> counts = new ArrayList<>();
        for (String key : keys) {
            byte[] bytes = get(store.open(new StateClaim(ChildKey.of(key), 0, 0))).bytes();
            counts.add((bytes == null) ? 0
                    : ((Tally.Count) new JsonStateSerializer(ValueJson.PLAIN).deserialize(bytes, Tally.Count.class))
                        .count());
        }
        return counts;
    }

    @Test
    void lateCheckpointOfReplacedInstanceIsRejectedAndFencesIt() throws Exception {
        TestMember member = this.hubs.join(this.behavior);
        // After its join, a member compares its children with the store, unless maps are
        // merging. That could fence the child before it writes.
        Object maintenance = member.hub;
        for (String field : List.of("runs", "current", "work", "states")) {
            maintenance = ReflectionTestUtils.getField(maintenance, field);
        }
        ReflectionTestUtils.setField(maintenance, "merging", (BooleanSupplier) () -> true);
        String key = "z";
        startAndCheckpointOne(member, key);
        await().until(() -> counts(member, List.of(key)).equals(List.of(1L)));
        ChildRecord row = member.template.find(key).orElseThrow();
        ChildContext<?> zombie = running(member, key);
        assertThat(zombie.isActive()).isTrue();
        StateStore store = new HazelcastStateStore(member.instance, "test", HazelcastRegistryMap.DEFAULT_TIMEOUT,
                () -> Duration.ZERO);
        StoredState taken = get(store.open(new StateClaim(row.key(), row.startId(), row.epoch() + 1))).state();
        assertThat(taken.bytes()).isNotNull();
        zombie.checkpoint(new Tally.Count(2, null));
        await().until(() -> !zombie.isActive());
        assertThat(counts(member, List.of(key))).containsExactly(1L);
        assertThat(member.hub.inspector().checkpoints().refused()).isPositive();
    }

    /** This can happen after a partition, when the registry has lost the newer claim. */
    @Test
    void childResumesWithHigherEpochWhenStoredStateIsNewerThanItsClaim() throws Exception {
        TestMember member = this.hubs.join(this.behavior);
        TallyApi tally = startAndCheckpointOne(member, "z");
        ChildRecord row = awaitAllWritten(member, "z");
        StateStore store = new HazelcastStateStore(member.instance, "test", HazelcastRegistryMap.DEFAULT_TIMEOUT,
                () -> Duration.ZERO);
        StateClaim forgotten = new StateClaim(row.key(), row.startId(), row.epoch() + 5_000);
        get(store.open(forgotten));
        failAll(member);
        await().until(() -> member.template.find("z").orElseThrow().epoch() > forgotten.epoch()
                && member.workers.running().containsKey(row.key()));
        assertThat(tally.value()).isEqualTo(1);
        tally.count();
        tally.checkpoint();
        await().until(() -> counts(member, List.of("z")).equals(List.of(2L)));
    }

    @Test
    void stopDeletesStateSoNextStartIsFresh() throws Exception {
        TestMember member = this.hubs.join(this.behavior);
        this.hubs.join(this.behavior);
        startAndCheckpointOne(member, "s");
        await().until(() -> counts(member, List.of("s")).equals(List.of(1L)));
        member.template.stop("s").get(30, TimeUnit.SECONDS).orThrow();
        await().until(() -> member.instance.getMap(HazelcastConfigs.statesName("test")).isEmpty());
        assertThat(start(member, "s").value()).isZero();
    }

    @Test
    void leftoverStateOfEarlierStartIsNotInherited() throws Exception {
        TestMember member = this.hubs.join(this.behavior);
        StateStore store = new HazelcastStateStore(member.instance, "test", HazelcastRegistryMap.DEFAULT_TIMEOUT,
                () -> Duration.ZERO);
        get(store.save(new StateClaim(ChildKey.of("s"), 4711, 1), 1,
                "{\"count\":99}".getBytes(StandardCharsets.UTF_8)));
        assertThat(start(member, "s").value()).isZero();
    }

    @Test
    void aLastCheckpointIsWrittenBeforeAStoppedChildMoves() throws Exception {
        TestMember first = this.hubs.join(this.behavior);
        TestMember second = this.hubs.join(this.behavior);
        for (int i = 0; i < 40; i++) {
            TallyApi tally = start(first, "m" + i);
            tally.count();
            tally.count();
            tally.checkpoint();
        }
        this.hubs.leave(second);
        this.hubs.awaitRunning(40);
        for (int i = 0; i < 40; i++) {
            assertThat(first.template.client(TallyApi.class, "m" + i).value()).isEqualTo(2);
        }
    }

    @Test
    void invalidCheckpointIsRejectedAndLastGoodOneIsRetained() throws Exception {
        TestMember member = this.hubs.join(this.behavior);
        TallyApi tally = startAndCheckpointOne(member, "a");
        assertThat(tally.checkpointLarge(2_000_000))
            .matches("state of child 'a': the serialized state is too large: 20000\\d\\d bytes"
                    + " \\(expected: at most 1048576, which is processhub.max-state-size\\)");
        assertThat(tally.checkpointUnserializable()).startsWith("state of child 'a': " + Tally.Count.class.getName())
            .contains("cannot be serialized", "nobody may read this");
        tally.count();
        failAll(member);
        await().until(() -> this.behavior.runs.get() == 2);
        assertThat(tally.value()).isEqualTo(1);
    }

    @Test
    void checkpointFailsWhenChildDoesNotImplementHandover() throws Exception {
        CompletableFuture<String> heard = new CompletableFuture<>();
        TestMember member = this.hubs.join(() -> new TestChildTypes().with("stateless", (child) -> {
            try {
                child.checkpoint("anything");
            }
            catch (ChildStateException ex) {
                heard.complete(ex.getMessage());
            }
            Thread.sleep(Long.MAX_VALUE);
        }));
        member.start("a", "stateless");
        assertThat(heard.get(30, TimeUnit.SECONDS)).isEqualTo(
                "state of child 'a': cannot be saved, because the child does not implement io.processhub.Handover");
        assertThat(member.instance.getMap(HazelcastConfigs.statesName("test")).isEmpty()).isTrue();
    }

    @Test
    void rapidCheckpointsAreCoalescedAndNewestIsWritten() throws Exception {
        TestMember member = this.hubs.join(this.behavior);
        TallyApi tally = start(member, "busy");
        ChildContext<?> child = running(member, "busy");
        for (int i = 1; i <= 20_000; i++) {
            child.checkpoint(new Tally.Count(i, null));
        }
        await().until(() -> counts(member, List.of("busy")).equals(List.of(20_000L)));
        CheckpointCounts counts = member.hub.inspector().checkpoints();
        assertThat(counts.taken()).isEqualTo(20_000);
        assertThat(counts.written()).isLessThan(20_000).isPositive();
        failAll(member);
        await().until(() -> this.behavior.runs.get() == 2);
        assertThat(tally.value()).isEqualTo(20_000);
    }

    @Test
    void unresponsiveStoreDoesNotBlockStatelessChildren() throws Exception {
        MemoryStateStore slow = new MemoryStateStore();
        this.hubs.withStateSettings((store) -> TestStateSettings.of(slow, new JsonStateSerializer(ValueJson.PLAIN),
                1000, HandoverSettings.DEFAULT));
        TestMember member = this.hubs.join(this.behavior);
        for (int i = 0; i < 100; i++) {
            start(member, "t" + i);
        }
        await().until(() -> member.workers.running().size() == 100);
        slow.hold();
        member.workers.running().values().forEach((child) -> child.checkpoint(new Tally.Count(3, null)));
        start(member, "waits");
        List<ChildSpec> others = TestHubs.specs("o", "idle", 100);
        member.startAll(others);
        await().until(() -> member.workers.running().size() == 200);
        member.template.stopAll(others.stream().map((spec) -> spec.key().value()).toList())
            .get(30, TimeUnit.SECONDS)
            .orThrow();
        assertThat(member.hub.inspector().checkpoints().written()).isZero();
        slow.release();
        await().until(() -> member.hub.inspector().checkpoints().written() == 100);
        await().until(() -> member.workers.running().containsKey(ChildKey.of("waits")));
    }

    @Test
    void restartOnSameMemberResumesFromUnwrittenCheckpoint() throws Exception {
        MemoryStateStore failing = new MemoryStateStore();
        this.hubs.withStateSettings((store) -> TestStateSettings.of(failing, new JsonStateSerializer(ValueJson.PLAIN),
                1000, new HandoverSettings(Duration.ofMillis(50), HandoverSettings.OnFailure.STAY)));
        TestMember member = this.hubs.join(this.behavior);
        TallyApi tally = start(member, "a");
        tally.count();
        failing.fail(true);
        tally.checkpoint();
        failAll(member);
        await().until(() -> member.template.find("a").flatMap(ChildRecord::active).orElseThrow().incarnation() == 2);
        failing.fail(false);
        await().until(() -> this.behavior.runs.get() == 2);
        assertThat(tally.value()).isEqualTo(1);
        await().untilAsserted(() -> {
            StoredState state = failing.find(ChildKey.of("a"));
            assertThat(state).isNotNull();
            assertThat(Objects.requireNonNull(state).bytes()).isNotNull();
        });
    }

}
