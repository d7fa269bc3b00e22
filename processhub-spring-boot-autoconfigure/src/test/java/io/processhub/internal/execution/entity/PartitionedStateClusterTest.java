package io.processhub.internal.execution.entity;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.services.CoreService;
import com.hazelcast.internal.services.SplitBrainHandlerService;
import com.hazelcast.spi.impl.servicemanager.impl.ServiceManagerImpl;
import com.hazelcast.test.Accessors;
import com.hazelcast.test.HazelcastTestSupport;
import io.micrometer.core.instrument.MeterRegistry;
import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.NoQuorumException;
import io.processhub.ProcessHubTemplate;
import io.processhub.StateLostEvent;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.execution.call.HubCalls;
import io.processhub.internal.hazelcast.HazelcastBackups;
import io.processhub.internal.hazelcast.map.HazelcastStateStore;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.spring.autoconfigure.HazelcastConfiguration;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.Lineage;
import io.processhub.internal.storage.store.ReplicatedStateStore;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateEnvelope;
import io.processhub.support.H2Databases;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.NetworkSwitch;
import io.processhub.test.TestMember;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** Checks what children remember after partitions and after the loss of every copy. */
@Tag("state")
@Tag("quorum")
@Tag("entities")
@Tag("variation")
class PartitionedStateClusterTest {

    private final ClusterTestKit cluster = TestApplications.kit(Tills.class);

    private final List<String> ids = new ArrayList<>();

    private final Queue<StateLostEvent> losses = new ConcurrentLinkedQueue<>();

    @AfterEach
    void stop() {
        this.cluster.close();
    }

    private TestMember member(int index) {
        return this.cluster.members().get(index);
    }

    private HazelcastInstance hazelcast(int index) {
        return member(index).context().getBean(HazelcastConfiguration.OWN, HazelcastInstance.class);
    }

    /** Return a client that repeats a call whose child has stopped during a merge. */
    private Tills.Till till(int member, String id) {
        ProxyFactory proxy = new ProxyFactory(Tills.till(member(member).hub(), id.split("-")[0], id,
                CallOptions.defaults().withTimeout(TestApplications.LONG)));
        proxy.addAdvice((MethodInterceptor) (call) -> await().pollInSameThread()
            .pollDelay(Duration.ZERO)
            .ignoreExceptionsMatching((ex) -> ex instanceof ChildCallException failed
                    && (failed.reason() == ChildCallException.Reason.CHILD_STOPPED
                            || failed.reason() == ChildCallException.Reason.MEMBER_GONE))
            .until(() -> ReflectionTestUtils.<Object>invokeMethod(call.getThis(), call.getMethod().getName(),
                    call.getArguments()), (_) -> true));
        return (Tills.Till) proxy.getProxy();
    }

    /** Start three members, and save 100 cents in 40 children of each type. */
    private void start(String... types) {
        this.cluster.start(3).members().forEach((member) -> member.context().addApplicationListener((event) -> {
            if (event instanceof PayloadApplicationEvent<?> published
                    && published.getPayload() instanceof StateLostEvent loss) {
                this.losses.add(loss);
            }
        }));
        await().until(() -> HazelcastBackups.areComplete(hazelcast(0)));
        for (String type : types) {
            for (int i = 0; i < 40; i++) {
                String id = type + "-" + i;
                this.ids.add(id);
                if (!Tills.isEntity(type)) {
                    this.cluster.hub().start(ChildSpec.of(id, type, null)).join().orThrow();
                }
                till(0, id).add(100);
            }
        }
        await().until(() -> HazelcastBackups.areComplete(hazelcast(0)));
    }

    private List<String> withBalance(int member, long cents) {
        return this.ids.stream().filter((id) -> till(member, id).cents() == cents).toList();
    }

    private void awaitBalances(long cents) {
        await().untilAsserted(() -> assertThat(withBalance(0, cents).size()).isEqualTo(this.ids.size()));
    }

    private void heal() {
        this.cluster.heal();
        await().until(() -> HazelcastBackups.areComplete(hazelcast(0)));
        this.cluster.awaitAllRunning();
    }

    @Test
    void instancesThatStartedEmptyNeverReplaceTheRealState() {
        start("ordinary", "memory");
        this.cluster.split(member(2));
        List<String> empty = withBalance(2, 0);
        assertThat(empty).hasSizeGreaterThan(4);
        for (int i = 0; i < empty.size(); i += 2) {
            for (int write = 0; write < 5; write++) {
                till(2, empty.get(i)).add(1);
            }
        }
        this.ids.forEach((id) -> till(0, id).add(100));
        heal();
        awaitBalances(200);
        await().untilAsserted(() -> assertThat(this.losses)
            .contains(new StateLostEvent(ChildKey.of(empty.getFirst()), StateLostEvent.Cause.CONFLICT)));
    }

    @Tag("long")
    @Test
    void quorumReturnsOnlyWithTheStates() {
        this.cluster.properties("processhub.partition-tolerance.strategy=majority-quorum");
        start("ordinary", "memory");
        for (int i = 0; i < 3; i++) {
            ((ServiceManagerImpl) Accessors.getNodeEngineImpl(hazelcast(i)).getServiceManager())
                .registerService("slow-merge", new SlowMerge());
        }
        NetworkSwitch.isolateAll(this.cluster.members());
        await().until(() -> this.cluster.members()
            .stream()
            .allMatch((member) -> member.hub().members().size() == 1 && !member.hub().quorum().held()));
        this.cluster.heal();
        await().until(() -> this.cluster.hub().quorum().held());
        assertThat(withBalance(0, 100).size()).isEqualTo(this.ids.size());
        assertThat(this.losses).isEmpty();
    }

    @Test
    @Tag("extended")
    void twoMembersThatAreKilledTogetherLoseNoChildAndEachLostStateIsReported() {
        start("ordinary");
        List<Thread> kills = Stream.of(hazelcast(1), hazelcast(2))
            .map((instance) -> Thread.ofPlatform().start(() -> instance.getLifecycleService().terminate()))
            .toList();
        await().until(() -> kills.stream().noneMatch(Thread::isAlive) && this.ids.stream().allMatch(member(0)::runs));

        List<String> intact = withBalance(0, 100);
        List<StateLostEvent> expected = this.ids.stream()
            .filter((id) -> !intact.contains(id))
            .map((id) -> new StateLostEvent(ChildKey.of(id), StateLostEvent.Cause.NO_COPY))
            .toList();
        assertThat(intact).isNotEmpty();
        await().untilAsserted(() -> assertThat(expected).isSubsetOf(this.losses));
    }

    @Tag("long")
    @Test
    void deletionOnEitherSideIsFinal() {
        this.cluster.properties("spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
                "processhub.durability.store=jdbc");
        start("memory", "merging", "durable");
        this.cluster.split(member(2));
        for (int i = 0; i < this.ids.size(); i++) {
            String id = this.ids.get(i);
            ProcessHubTemplate hub = member(i % 2 * 2).hub();
            await().pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .untilAsserted(() -> hub
                    .deleteEntity(Tills.Till.class, id, CallOptions.defaults().withEntityType(id.split("-")[0]))
                    .join());
        }
        heal();
        awaitBalances(0);
        Map<?, ?> entries = hazelcast(0).getMap(
                HazelcastStateStore.name(HazelcastStateStore.nonDurableId(member(0).bean(HubSettings.class).hubId())));
        till(0, "memory-0").add(1);
        // An entity that moves after the merge writes the record of its deletion again.
        await().until(() -> {
            Tills.probe.advance(Duration.ofMinutes(11));
            return this.cluster.members().stream().allMatch((member) -> member.hub().children().isEmpty());
        });
        await().untilAsserted(() -> assertThat(entries.size()).isEqualTo(80));
        // A purge is periodic, and skips an entry that is opened or migrates meanwhile.
        await().untilAsserted(() -> {
            this.cluster.members()
                .forEach((member) -> ((ReplicatedStateStore) member.bean(StateSettings.class).store().memory())
                    .purgeDeletions(Instant.now().plusSeconds(60)));
            assertThat(entries.size()).as(() -> "only the entity that was created again: " + Map.copyOf(entries))
                .isOne();
        });
        assertThat(till(1, "memory-0").cents()).isOne();
    }

    /** A duplicate sends such an offer if the registry is merged before the states. */
    @Test
    void survivorIgnoresAnOfferFromBeforeADeletionOrAStop() {
        ProcessHubTemplate hub = this.cluster.start(1).hub();
        ChildSpec child = ChildSpec.of("maximum-0", "maximum", null);
        hub.start(child).join().orThrow();
        assertEndsOffers("maximum-0", child.key(), () -> {
            hub.stop("maximum-0").join().orThrow();
            hub.start(child).join().orThrow();
        });
        assertEndsOffers("merging-0", EntityKeys.of("merging", "merging-0"),
                () -> hub.deleteEntity(Tills.Till.class, "merging-0", CallOptions.defaults().withEntityType("merging"))
                    .join());
    }

    private void assertEndsOffers(String id, ChildKey key, Runnable end) {
        Object run = ReflectionTestUtils.invokeMethod(member(0).bean(LocalHub.class), "run");
        HubCalls calls = ReflectionTestUtils.invokeMethod(run, "calls");
        ReplicatedStateStore store = (ReplicatedStateStore) member(0).bean(StateSettings.class).store().memory();
        till(0, id).add(100);
        byte[] state = StateEnvelope.decode(store.peek(key).bytes()).state();
        Lineage history = store.check(new StateClaim(key, 0, 0)).toCompletableFuture().join().lineage();

        till(0, id).add(-1);
        calls.merge(key, state, history.origin(), history.cluster());
        await().until(() -> till(0, id).cents() == 100);

        end.run();
        calls.merge(key, state, history.origin(), history.cluster());
        assertThat(till(0, id).cents()).isZero();
    }

    /** Hazelcast abandons the remaining maps if a write to the database fails. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void writeThatTheDatabaseRejectsDoesNotEndAMerge(boolean rejectsStates) {
        this.cluster.properties("spring.datasource.url=" + H2Databases.url(), "processhub.durability.store=jdbc",
                "processhub.durability.checkpoint-delay=0s");
        start("running", "memory");
        this.cluster.split(member(2));
        List<String> durable = List.copyOf(this.ids.subList(0, 40));
        this.ids.removeAll(durable);
        this.ids.retainAll(withBalance(2, 100));
        this.ids.forEach((id) -> till(2, id).add(100));
        if (rejectsStates) {
            member(0).bean(JdbcTemplate.class).execute("alter table PROCESSHUB_STATE add check (epoch < 0) nocheck");
        }
        else {
            durable.forEach((id) -> member(0).hub().stop(id).join().orThrow());
        }
        // Otherwise the running instances would write their states again.
        this.ids.forEach((id) -> member(2).hub().stop(EntityKeys.of("memory", id).value()).join().orThrow());
        this.cluster.heal();
        assertThat(this.ids).isNotEmpty();
        await().until(() -> member(2).hub().members().size() == 3 && HazelcastBackups.areComplete(hazelcast(0)));
        awaitBalances(200);
        await().until(() -> rejectsStates || durable.stream().allMatch((id) -> member(2).hub().find(id).isEmpty()));
    }

    @Test
    @Tag("long")
    @ExtendWith(OutputCaptureExtension.class)
    void lossOfEveryCopyIsReportedAndRunningChildrenRestoreTheirOwn(CapturedOutput log) {
        start("ordinary");
        IntStream.range(0, 120).forEach((i) -> till(0, "memory-" + i).add(1));
        Tills.probe.advance(Duration.ofMinutes(11));
        await().until(() -> this.cluster.hub().children().size() == 40);
        List<String> local = this.ids.stream().filter(member(0)::runs).toList();
        this.cluster.split(member(0));
        List<String> empty = withBalance(0, 0);
        assertThat(empty).isNotEmpty().doesNotContainAnyElementsOf(local);
        await().untilAsserted(() -> assertThat(this.losses).containsAll(empty.stream()
            .map((id) -> new StateLostEvent(ChildKey.of(id), StateLostEvent.Cause.NO_COPY))
            .toList()));
        // The loss of passivated entities is reported only after half a minute.
        int summaries = LongRun.size(0, 1);
        await().until(() -> Collections.frequency(this.losses,
                new StateLostEvent(null, StateLostEvent.Cause.NO_COPY)) >= summaries);
        assertThat(member(0).bean(MeterRegistry.class)
            .get("processhub.state.lost")
            .tag("cause", "no-copy")
            .functionCounter()
            .count()).isGreaterThanOrEqualTo(empty.size() + summaries);
        assertThat(log).contains("Any saved state of child ordinary-");
        ReplicatedStateStore store = (ReplicatedStateStore) member(0).bean(StateSettings.class).store().memory();
        await().until(() -> local.stream().allMatch((id) -> store.peek(ChildKey.of(id)) != null));
    }

    @Tag("long")
    @Test
    void majorityThatLacksBothCopiesGetsTheStatesBack() {
        this.cluster.properties("processhub.partition-tolerance.strategy=majority-quorum").start(2);
        start("ordinary", "memory");
        Tills.probe.advance(Duration.ofMinutes(11));
        await().until(() -> this.cluster.hub().children().size() == 40);
        this.cluster.split(member(3), member(4));
        await().ignoreExceptions().until(() -> withBalance(0, 0), Objects::nonNull).forEach((id) -> till(0, id).add(1));
        heal();
        awaitBalances(100);
    }

    @Test
    @Tag("long")
    void childrenThatANewMemberStartedOnItsOwnKeepTheirState() {
        String name = "processhub.cluster.name=" + UUID.randomUUID();
        this.cluster.properties(name);
        start("ordinary");
        ClusterTestKit alone = TestApplications.kit(Tills.class).properties(name).start(1);
        try {
            for (String id : this.ids) {
                alone.hub().start(ChildSpec.of(id, "ordinary", null)).join().orThrow();
                alone.hub().client(Tills.Till.class, id).add(1);
            }
            // The partition raises the epochs of the old records above those of the new
            // ones.
            this.cluster.split(member(2));
            withBalance(2, 100);
        }
        finally {
            NetworkSwitch.connect(this.cluster, alone);
        }
        heal();
        awaitBalances(100);
    }

    @Tag("long")
    @Test
    void callerThatLosesItsQuorumNeverReportsAStoredCallAsNotExecuted() {
        this.cluster.properties("processhub.partition-tolerance.strategy=majority-quorum");
        start("ordinary");
        List<String> remote = this.ids.stream().filter(member(0)::runs).toList();
        Function<String, CompletableFuture<Long>> deposit = (id) -> member(2).hub()
            .client(Tills.Till.class, id, CallOptions.defaults().withTimeout(Duration.ofSeconds(4)))
            .addLater(1);
        CompletableFuture<Void> execution = Tills.probe.block("receive");
        CompletableFuture<Long> sent = deposit.apply(remote.getFirst());
        try {
            await().until(() -> !Tills.probe.blockers.containsKey("receive"));
            this.cluster.split(member(2));
            await().until(() -> !member(2).hub().quorum().held());
        }
        finally {
            execution.complete(null);
        }
        Throwable unknown = catchThrowable(sent::join);
        Throwable rejected = catchThrowable(() -> deposit.apply(remote.getLast()).join());
        assertThat(unknown).cause()
            .isInstanceOfSatisfying(ChildCallException.class, (ex) -> assertThat(ex.reason())
                .isIn(ChildCallException.Reason.MEMBER_GONE, ChildCallException.Reason.TIMED_OUT));
        assertThat(rejected).matches(NoQuorumException::isCauseOf);
        await().untilAsserted(() -> assertThat(till(0, remote.getFirst()).cents()).isEqualTo(101));
        heal();
        assertThat(till(2, remote.getLast()).cents()).isEqualTo(100);
    }

    @Tag("long")
    @Test
    void childrenThatWereStoppedAndStartedAgainOnOneSideKeepTheirNewState() {
        start("ordinary", "maximum");
        this.cluster.split(member(2));
        this.ids.forEach((id) -> till(2, id).add(1));
        for (String id : this.ids) {
            member(0).hub().stop(id).join().orThrow();
            member(0).hub().start(ChildSpec.of(id, id.split("-")[0], null)).join().orThrow();
            assertThat(till(0, id).add(7)).isEqualTo(7);
        }
        heal();
        // A member leaves only after its stale instances have offered their states.
        this.cluster.leave(member(2));
        awaitBalances(7);
    }

    @Tag("long")
    @Test
    void childrenThatWereStoppedOnOneSideStayStopped() {
        start("ordinary");
        this.cluster.split(member(2));
        this.ids.forEach((id) -> till(2, id).add(1));
        this.ids.forEach((id) -> member(0).hub().stop(id).join().orThrow());
        heal();
        await().untilAsserted(
                () -> assertThat(this.cluster.members()).flatMap((member) -> member.hub().children()).isEmpty());
        this.ids.forEach((id) -> member(2).hub().start(ChildSpec.of(id, "ordinary", null)).join().orThrow());
        awaitBalances(0);
    }

    @Tag("long")
    @Test
    void childThatBothSidesStartedKeepsTheStateThatOneSaved() {
        start();
        this.cluster.split(member(2));
        for (int i = 0; i < 20; i++) {
            String id = "ordinary-" + i;
            int first = i % 2 * 2;
            this.ids.add(id);
            member(first).hub().start(ChildSpec.of(id, "ordinary", null)).join().orThrow();
            till(first, id).add(100);
            member(2 - first).hub().start(ChildSpec.of(id, "ordinary", null)).join().orThrow();
            assertThat(till(2 - first, id).cents()).isZero();
        }
        heal();
        awaitBalances(100);
    }

    @Test
    @Tag("long")
    void newStartReportsTheStateThatItReplacesOnlyIfNoStopPrecededIt() {
        start("ordinary");
        for (int i = 0; i < 3 * this.ids.size(); i++) {
            String id = this.ids.get(i / 3);
            member(i % 3).hub().stop(id).join().orThrow();
            member(i % 2).hub().start(ChildSpec.of(id, "ordinary", null)).join().orThrow();
            assertThat(till(i % 2, id).add(7)).isEqualTo(7);
        }
        // A state without a record, as after the loss of the record and its backups.
        ChildKey key = ChildKey.of("ordinary-unrecorded");
        ReplicatedStateStore store = (ReplicatedStateStore) member(0).bean(StateSettings.class).store().memory();
        store.save(new StateClaim(key, 42, 0, store.newLineage(false)), 1, new byte[] { 1 })
            .toCompletableFuture()
            .join();
        this.cluster.hub().start(ChildSpec.of(key.value(), "ordinary", null)).join().orThrow();
        await().untilAsserted(
                () -> assertThat(this.losses).containsExactly(new StateLostEvent(key, StateLostEvent.Cause.CONFLICT)));
    }

    /** Delays the maps of a member that has rejoined, as a large amount of data would. */
    private static final class SlowMerge implements CoreService, SplitBrainHandlerService {

        @Override
        public Runnable prepareMergeRunnable() {
            return () -> HazelcastTestSupport.sleepSeconds(4);
        }

    }

}
