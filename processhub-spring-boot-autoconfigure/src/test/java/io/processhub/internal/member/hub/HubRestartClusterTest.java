package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.HubNotRunningException;
import io.processhub.MemberId;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.cluster.records.RegistryMap;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.protocol.Message;
import io.processhub.partition.Divergence;
import io.processhub.support.MemberPause;
import io.processhub.support.Tally;
import io.processhub.support.TallyApi;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestHubs;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.framework.ProxyFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/**
 * Tests hubs that are stopped and restarted while their Hazelcast members keep running.
 */
@Tag("supervision")
@Tag("cluster")
@Tag("extended")
class HubRestartClusterTest {

    private static final int CHILDREN = 100;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    @AutoClose
    private final TestHubs hubs = new TestHubs();

    static List<PartitionToleranceStrategy> strategies() {
        return List.of(new Divergence(), new MajorityQuorum(1, true));
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void restartedMemberHasNewIdAndEachChildRunsOnce(PartitionToleranceStrategy tolerance) throws Exception {
        List<List<Object>> sent = new CopyOnWriteArrayList<>();
        TestHubs recorded = new TestHubs(tolerance) {
            @Override
            protected Parts customize(Parts parts, MemberPause pause) {
                ProxyFactory cluster = new ProxyFactory(parts.cluster());
                cluster.addAdvice((MethodBeforeAdvice) (_, arguments, _) -> {
                    if (arguments.length == 1 && arguments[0] instanceof Map<?, ?> mail) {
                        mail.forEach((node, messages) -> ((List<?>) messages)
                            .forEach((message) -> sent.add(List.of(node, message))));
                    }
                    else if (arguments.length == 2 && arguments[1] instanceof Message) {
                        sent.add(List.of(arguments));
                    }
                });
                return new Parts((Cluster) cluster.getProxy(), parts.map(), parts.store(), parts.listener());
            }
        };
        try (TestHubs hubs = recorded.withShortLease()) {
            TestHubs.TestMember first = hubs.join();
            TestHubs.TestMember second = hubs.join(2);
            hubs.awaitVotes();
            first.startAll("c", "idle", CHILDREN);
            hubs.awaitRunning(CHILDREN);
            MemberId before = second.id();
            second.hub.stop(STOP_TIMEOUT);
            assertThat(second.workers.running()).isEmpty();
            assertThat(sent).contains(List.of(first.hub.localMember().node(), new Message.Goodbye(before)));
            await().until(() -> first.template.members().size() == 2);
            await().until(() -> hubs.running().size() == CHILDREN);
            second.hub.start();
            hubs.awaitMembers(3);
            assertThat(second.id()).isNotEqualTo(before);
            Map<ChildKey, MemberId> running = hubs.awaitRunning(CHILDREN);
            await().until(() -> !second.workers.running().isEmpty());
            assertThat(running.values()).doesNotContain(before);
        }
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void singleMemberRestartsItsChildren(PartitionToleranceStrategy tolerance) throws Exception {
        try (TestHubs hubs = new TestHubs(tolerance).withShortLease()) {
            TestHubs.TestMember only = hubs.join();
            await().until(() -> only.template.quorum().held());
            only.startAll("c", "idle", CHILDREN);
            long epoch = only.template.find("c1").orElseThrow().epoch();
            only.template.stop("c0").get(60, TimeUnit.SECONDS).orThrow();
            for (int i = 0; i < 2; i++) {
                only.hub.stop(STOP_TIMEOUT);
                assertThat(only.workers.running()).isEmpty();
                only.hub.start();
                assertThat(only.template.children()).hasSize(CHILDREN - 1);
                hubs.awaitRunning(CHILDREN - 1);
            }
            assertThat(only.template.find("c1").orElseThrow().epoch()).isGreaterThan(epoch);
            assertThat(only.template.find("c0")).isEmpty();
        }
    }

    @Test
    void restartWaitsForASlowScanOfTheRegistry() throws Exception {
        try (TestHubs hubs = new TestHubs() {
            @Override
            protected Parts customize(Parts parts, MemberPause pause) {
                ProxyFactory slow = new ProxyFactory(parts.map());
                slow.addAdvice((MethodInterceptor) (call) -> {
                    Object result = call.proceed();
                    return (call.getMethod().getName().equals("scan") && result instanceof CompletionStage<?> scan)
                            ? scan.thenApplyAsync((rows) -> rows,
                                    CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS))
                            : result;
                });
                return new Parts(parts.cluster(), (RegistryMap) slow.getProxy(), parts.store(), parts.listener());
            }
        }) {
            TestHubs.TestMember only = hubs.join();
            only.startAll("c", "idle", CHILDREN);
            only.hub.stop(STOP_TIMEOUT);
            only.hub.start();
            assertThat(only.template.children()).hasSize(CHILDREN);
        }
    }

    /** Half of the registry map is stored on a node that runs no hub. */
    @Test
    void noChildIsLostWhenNodeRunsNoHub() throws Exception {
        TestHubs.TestMember only = this.hubs.join();
        var bystander = this.hubs.startHazelcast();
        try {
            only.startAll("c", "idle", CHILDREN);
            only.hub.stop(STOP_TIMEOUT);
            only.hub.start();
            this.hubs.awaitRunning(CHILDREN);
        }
        finally {
            bystander.shutdown();
        }
    }

    @Test
    void childrenThatWereNotHandedOverInTimeRunElsewhere() throws Exception {
        TestHubs.TestMember first = this.hubs.join();
        TestHubs.TestMember second = this.hubs.join();
        first.startAll("c", "idle", CHILDREN);
        this.hubs.awaitRunning(CHILDREN);
        second.hub.stop(Duration.ZERO);
        await().until(() -> first.workers.running().size() == CHILDREN);
        await().until(() -> first.template.members().size() == 1);
    }

    @Test
    void aHubWhoseClusterIsLostDoesNotStartAgain() throws Exception {
        try (TestHubs hubs = new TestHubs(new MajorityQuorum(1, true)).withShortLease()) {
            TestHubs.TestMember only = hubs.join();
            await().until(() -> only.hub.quorum().held());
            only.start("x", "idle");
            hubs.awaitRunning(1);
            assertThat(only.hub.endedBecause()).isEmpty();
            only.kill();
            await().until(() -> !only.hub.isAlive() && only.workers.running().isEmpty());
            assertThat(only.hub.endedBecause()).hasValue("Hazelcast has shut down");
            only.hub.stop(Duration.ofMillis(1));
            assertThatIllegalStateException().isThrownBy(only.hub::start)
                .withMessageContaining("it lost its cluster")
                .withMessageContaining("Restart the application");
        }
    }

    @Test
    void clientsAndStatesOutliveAStop() throws Exception {
        TestHubs.TestMember only = this.hubs.join(new Tally.Behavior());
        only.start("t", "tally");
        TallyApi tally = only.template.client(TallyApi.class, "t");
        tally.count();
        tally.checkpoint();
        only.hub.stop(STOP_TIMEOUT);
        assertThatExceptionOfType(HubNotRunningException.class).isThrownBy(tally::value).withMessageContaining("test");
        only.hub.start();
        await().until(() -> only.workers.running().size() == 1);
        assertThat(tally.value()).isEqualTo(1);
    }

    @Tag("extended")
    @Test
    void hubCannotRestartUntilStuckChildHasEnded() throws Exception {
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        TestHubs.TestMember only = this.hubs.join(() -> new TestChildTypes().with("stubborn", (child) -> {
            mayEnd.join();
            Thread.sleep(Long.MAX_VALUE);
        }));
        only.start("s", "stubborn");
        only.start("other", "idle");
        this.hubs.awaitRunning(2);
        only.hub.stop(Duration.ZERO);
        assertThat(only.workers.running()).containsOnlyKeys(ChildKey.of("s"));
        assertThat(only.template.isAlive()).isFalse();
        assertThatExceptionOfType(HubNotRunningException.class)
            .isThrownBy(() -> only.template.start(ChildSpec.of("late", "idle", null)));
        assertThatIllegalStateException().isThrownBy(only.hub::start)
            .withMessageContaining("until these children have stopped: [s]");
        mayEnd.complete(null);
        await().until(() -> only.workers.running().isEmpty());
        await().ignoreExceptions().until(() -> {
            only.hub.start();
            return true;
        });
        this.hubs.awaitRunning(2);
    }

}
