package io.processhub.internal.execution.entity;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.execution.entity.Wallets.WalletApi;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.support.H2Databases;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Uses entities that their member has activated without the voters and the registry map.
 */
@Tag("entities")
@Tag("handover")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class EntityRangesClusterTest {

    private final ClusterTestKit cluster = TestApplications.kit(Wallets.class)
        .properties("spring.datasource.url=" + H2Databases.url(), "processhub.durability.store=jdbc",
                "processhub.partition-tolerance.strategy=database", "processhub.lease-duration=3s",
                "processhub.cluster.heartbeat-timeout=20s");

    @BeforeAll
    void start() {
        Wallets.probe = new Wallets.Probe();
        this.cluster.start(2);
    }

    @AfterAll
    void stop() {
        this.cluster.close();
    }

    private static ChildKey key(String id) {
        return EntityKeys.of("wallet", id);
    }

    private static List<String> idsOfOneRange(String prefix, int count) {
        return IntStream.iterate(0, (i) -> i + 1)
            .mapToObj((i) -> prefix + i)
            .filter((id) -> EntityRanges.of(key(id)).equals(EntityRanges.of(key(prefix))))
            .limit(count)
            .toList();
    }

    private WalletApi wallet(String id) {
        return this.cluster.hub().entity(WalletApi.class, id);
    }

    private ProcessHubTemplate beside(String id) {
        return this.cluster.members()
            .stream()
            .filter((member) -> !member.runs(key(id).value()))
            .findFirst()
            .orElseThrow()
            .hub();
    }

    @Test
    void anotherMemberStopsAndDeletesAnEntityRightAfterItsActivation() {
        wallet("stopped").deposit(1);
        ProcessHubTemplate other = beside("stopped");
        WalletApi wallet = other.entity(WalletApi.class, "stopped");
        List<Long> epochs = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            other.deleteEntity(WalletApi.class, "stopped").join();
            assertThat(wallet.deposit(2)).isEqualTo(2);
            epochs.add(wallet.epoch());
            other.stop(key("stopped").value()).join().orThrow();
            assertThat(wallet.balance()).isEqualTo(2);
            epochs.add(wallet.epoch());
        }
        assertThat(epochs).isSorted().doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(classes = { WalletApi.class, Wallets.CartApi.class })
    @Tag("scaled")
    void firstCallThatRacesADeletionTakesEffectBeforeOrAfterIt(Class<? extends Wallets.Money> api) {
        for (int i = 0; i < LongRun.size(12, 500); i++) {
            String id = "raced" + i;
            ProcessHubTemplate deleting = this.cluster.members().get(i % 2).hub();
            ProcessHubTemplate calling = this.cluster.members().get(1 - i % 2).hub();
            Wallets.Money entity = calling.entity(api, id);
            String child = EntityKeys.of((api == WalletApi.class) ? "wallet" : "cart", id).value();
            entity.deposit(5);
            calling.stop(child).join().orThrow();
            CompletableFuture<?> deletion = CompletableFuture.runAsync(() -> deleting.deleteEntity(api, id).join(),
                    Thread::startVirtualThread);
            long reply = entity.deposit(1);
            deletion.join();
            calling.stop(child).join();
            assertThat(List.of(reply, entity.balance())).isIn(List.of(6L, 0L), List.of(1L, 1L));
        }
    }

    @Test
    void restartRightAfterTheActivationIsNotLost() {
        List<String> ids = idsOfOneRange("restarted", 2);
        ids.forEach((id) -> wallet(id).deposit(1));
        ProcessHubTemplate other = beside(ids.getLast());
        await().until(() -> other.find(key(ids.getLast()).value()).isPresent());
        other.restart(key(ids.getLast()).value());
        await().until(() -> Wallets.probe.count("activate wallet/" + ids.getLast()) == 2);
    }

    @Test
    void entityMovesWithItsRange() {
        List<String> ids = idsOfOneRange("moved", 4);
        ids.subList(0, 3).forEach((id) -> wallet(id).deposit(5));
        long epoch = wallet(ids.get(1)).epoch();
        ProcessHubTemplate other = beside(ids.get(2));
        await().until(() -> other.find(key(ids.get(2)).value()).isPresent());
        other.move(key(ids.get(2)).value(), other.localMember().id()).join();
        assertThat(ids).map((id) -> wallet(id).balance()).containsExactly(5L, 5L, 5L, 0L);
        assertThat(ids).map((id) -> beside(id) == other).containsOnly(false);
        assertThat(wallet(ids.get(1)).epoch()).isGreaterThan(epoch);
    }

    @Test
    void callsThatWaitForAnActivationKeepTheirOrder() {
        for (String id : idsOfOneRange("ordered", 6)) {
            WalletApi wallet = this.cluster.members().get(id.hashCode() & 1).hub().entity(WalletApi.class, id);
            assertThat(Stream.generate(() -> wallet.depositAsync(1)).limit(5).toList()).map(CompletableFuture::join)
                .containsExactly(1L, 2L, 3L, 4L, 5L);
        }
    }

    @Tag("long")
    @Test
    void firstCallsSucceedWhileAMemberJoinsAndLeaves() {
        ProcessHubTemplate hub = this.cluster.hub();
        CompletableFuture<Void> deployment = CompletableFuture.runAsync(() -> {
            TestMember third = this.cluster.join();
            await().until(() -> third.bean(LocalHub.class).inspector().activeEntities() > 200);
            this.cluster.leave(third);
        }, (task) -> Thread.ofPlatform().start(task));
        int created = 0;
        while (!deployment.isDone()) {
            assertThat(hub.entity(WalletApi.class, "new" + created++).deposit(1)).isOne();
        }
        deployment.join();
        assertThat(IntStream.range(0, created).mapToLong((i) -> wallet("new" + i).balance())).containsOnly(1L);
    }

}
