package io.processhub.internal.execution.entity;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.ChildCallException.Reason;
import io.processhub.ChildContext;
import io.processhub.ChildError;
import io.processhub.ChildSpec;
import io.processhub.Concurrent;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.internal.execution.entity.Wallets.CartApi;
import io.processhub.internal.execution.entity.Wallets.Frozen;
import io.processhub.internal.execution.entity.Wallets.InsufficientFunds;
import io.processhub.internal.execution.entity.Wallets.Money;
import io.processhub.internal.execution.entity.Wallets.PotApi;
import io.processhub.internal.execution.entity.Wallets.Probe;
import io.processhub.internal.execution.entity.Wallets.WalletApi;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.support.FixedPlacement;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

/** Wallets are stored in a database, and carts in the cluster's memory. */
@Tag("entities")
@Tag("state")
@Tag("transactions")
@Tag("handover")
@Tag("calls")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EntityClusterTest {

    private static final Duration IDLE = Duration.ofMinutes(11);

    private final Probe probe = new Probe();

    private final String url = H2Databases.url();

    private final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(this.url, "sa", ""));

    private final ClusterTestKit cluster = TestApplications.kit(Wallets.class, Vault.class, Jar.class, Pool.class)
        .properties("spring.datasource.url=" + this.url, "spring.datasource.username=sa",
                "processhub.durability.store=jdbc", "processhub.durability.checkpoint-delay=1h",
                "processhub.durability.cluster-settle=100ms", "processhub.max-state-size=1KB",
                "processhub.save-timeout=2s", "processhub.max-active-entities=20",
                "processhub.synchronization.pubsub.sync-interval=500ms");

    private String id = "";

    @BeforeAll
    void start() {
        Wallets.probe = this.probe;
        this.cluster.start(2);
    }

    @BeforeEach
    void prepare() {
        this.id = FixedPlacement.id();
        while (this.cluster.members().size() < 2) {
            this.cluster.join();
        }
    }

    @AfterAll
    void stop() {
        this.cluster.close();
    }

    private static ConditionFactory soon() {
        return await().pollInterval(Duration.ofMillis(20));
    }

    private ProcessHubTemplate hub() {
        return this.cluster.hub();
    }

    private Money entity(String type) {
        return entity(hub(), type, CallOptions.defaults());
    }

    private Money entity(ProcessHubTemplate hub, String type, CallOptions options) {
        return hub.entity(Money.class, this.id, options.withEntityType(type));
    }

    private Savings savings(String type) {
        return savings(hub(), type, CallOptions.defaults());
    }

    private Savings savings(ProcessHubTemplate hub, String type, CallOptions options) {
        return hub.entity(Savings.class, this.id, options.withEntityType(type));
    }

    private String childId(String type) {
        return "@entity/" + type + "/" + this.id;
    }

    private String event(String what, String type) {
        return what + " " + type + "/" + this.id;
    }

    private void passivate(String type) {
        this.probe.advance(IDLE);
        soon().until(
                () -> this.cluster.members().stream().allMatch((member) -> member.hub().find(childId(type)).isEmpty()));
    }

    private TestMember other(TestMember member) {
        return this.cluster.members().stream().filter((each) -> each != member).findFirst().orElseThrow();
    }

    private int rows(String table) {
        return this.jdbc.queryForList("select 1 from PROCESSHUB_" + table + " where child_key like ?", "%" + this.id)
            .size();
    }

    private static <T> CompletableFuture<T> async(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, Thread::startVirtualThread);
    }

    @ParameterizedTest
    @ValueSource(strings = { "wallet", "cart", "pot" })
    void simultaneousFirstCallsCreateOneInstance(String type) {
        List<CompletableFuture<Long>> calls = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            Money money = entity(this.cluster.members().get(i % 2).hub(), type, CallOptions.defaults());
            calls.add(async(() -> money.deposit(1)));
        }
        assertThat(calls.stream().map(CompletableFuture::join))
            .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(1, 20).boxed().toList());
        assertThat(this.probe.count(event("activate", type))).isOne();
    }

    @Test
    void typesHaveSeparateIdsAndHoldNoThread() {
        hub().entity(WalletApi.class, this.id).deposit(5);
        hub().entity(CartApi.class, this.id).deposit(7);
        assertThat(hub().entity(WalletApi.class, this.id).balance()).isEqualTo(5);
        assertThat(hub().entity(PotApi.class, this.id).balance()).isZero();
        soon().until(() -> entity("wallet").startThread() == Thread.State.TERMINATED);
        assertThat(rows("CHILD") + rows("STATE")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = { "wallet", "cart" })
    void passivationKeepsEvenUnsavedStateAndRaisesTheEpoch(String type) {
        entity(type).deposit(5);
        entity(type).addUnsaved(2);
        long epoch = entity(type).epoch();
        passivate(type);
        assertThat(this.probe.count(event("deactivate", type))).isOne();
        assertThat(entity(type).balance()).isEqualTo(7);
        assertThat(entity(type).epoch()).isGreaterThan(epoch);
        assertThat(rows("ENTITY")).isEqualTo(type.equals("wallet") ? 1 : 0);
    }

    @Tag("extended")
    @Test
    void passivatedEntityLeavesNoRecordAndAnEmptyOneNoRow() {
        assertThat(entity("wallet").balance()).isZero();
        passivate("wallet");
        await().untilAsserted(() -> assertThat(rows("ENTITY")).isZero());
        soon().untilAsserted(() -> this.cluster.members()
            .forEach((member) -> member.bean(LocalHub.class)
                .registry()
                .forEach((record) -> assertThat(record.key().value()).doesNotContain(this.id))));
    }

    @Test
    void callDuringPassivationReachesTheNextActivation() {
        entity("wallet").deposit(5);
        CompletableFuture<Void> ending = this.probe.block(event("deactivate", "wallet"));
        this.probe.advance(IDLE);
        soon().until(() -> this.probe.count(event("deactivate", "wallet")) == 1);
        CompletableFuture<Long> call = entity("wallet").depositLater(1);
        ending.complete(null);
        assertThat(call.join()).isEqualTo(6);
        assertThat(this.probe.count(event("activate", "wallet"))).isEqualTo(2);
    }

    @Tag("extended")
    @Test
    void leastRecentlyUsedEntitiesArePassivatedAboveTheMaximum() {
        Money busy = entity("wallet");
        for (int i = 0; i < 100; i++) {
            hub().entity(WalletApi.class, i + this.id).deposit(i);
            busy.balance();
        }
        soon().until(() -> this.cluster.members()
            .stream()
            .allMatch((member) -> member.bean(LocalHub.class).inspector().activeEntities() <= 20));
        assertThat(this.probe.count(event("deactivate", "wallet"))).isZero();
        assertThat(this.probe.count("deactivate wallet/0" + this.id)).isOne();
        IntStream.range(0, 100)
            .forEach((i) -> assertThat(hub().entity(WalletApi.class, i + this.id).balance()).isEqualTo(i));
    }

    @ParameterizedTest
    @ValueSource(strings = { "wallet", "cart" })
    void alarmWakesAPassivatedEntityOnce(String type) {
        entity(type).wakeAt(this.probe.instant().plusSeconds(1));
        entity(type).wakeAt(this.probe.instant().plus(Duration.ofHours(1)));
        passivate(type);
        assertThat(this.probe.count(event("alarm", type))).isZero();
        this.probe.advance(Duration.ofHours(1));
        soon().until(() -> this.probe.count(event("alarm", type)) == 1);
        assertThat(entity(type).balance()).isEqualTo(1000);
        passivate(type);
        assertThat(entity(type).balance()).isEqualTo(1000);
    }

    @Test
    void cancelledAlarmDoesNotFireAndFailedAlarmIsRetried() {
        entity("cart").wakeAt(this.probe.instant().plusSeconds(1));
        entity("cart").cancel();
        this.probe.alarmFailures.set(2);
        entity("wallet").wakeAt(this.probe.instant());
        soon().until(() -> {
            this.probe.advance(Duration.ofSeconds(1));
            return entity("wallet").balance() == 1000;
        });
        assertThat(this.probe.count(event("alarm", "wallet"))).isEqualTo(3);
        assertThat(this.probe.count(event("alarm", "cart"))).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = { "vault", "jar", "pool" })
    void repeatedKeyGetsTheFirstReplyAfterPassivation(String type) {
        Savings first = savings(hub(), type, CallOptions.idempotent("a"));
        assertThat(first.deposit(5)).isEqualTo(5);
        assertThat(first.depositLater(1).join()).isEqualTo(6);
        assertThat(savings(hub(), type, CallOptions.idempotent("b")).deposit(5)).isEqualTo(11);
        passivate(type);
        assertThat(first.deposit(5)).isEqualTo(5);
        assertThat(first.depositLater(1).join()).isEqualTo(6);
        assertThat(savings(type).balance()).isEqualTo(11);
    }

    @Test
    void concurrentDuplicateWaitsForTheFirstReply() {
        Savings keyed = savings(hub(), "pool", CallOptions.idempotent("a"));
        CompletableFuture<Void> blocker = this.probe.block(event("deposit", "pool"));
        CompletableFuture<Long> first = async(() -> keyed.deposit(5));
        soon().until(() -> this.probe.count(event("deposit", "pool")) == 1);
        assertThatExceptionOfType(ChildCallException.class)
            .isThrownBy(() -> savings(hub(), "pool", CallOptions.idempotent("a").withTimeout(Duration.ofMillis(500)))
                .deposit(5));
        CompletableFuture<Long> second = async(() -> keyed.deposit(5));
        blocker.complete(null);
        assertThat(List.of(first.join(), second.join(), savings("pool").balance())).containsOnly(5L);
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(strings = { "vault", "jar" })
    void keyedCallIsRetriedThroughACrash(String type) {
        assertThat(savings(type).deposit(5)).isEqualTo(5);
        TestMember holder = this.cluster.awaitRunning(childId(type));
        Savings keyed = savings(other(holder).hub(), type,
                CallOptions.idempotent("a").withTimeout(Duration.ofSeconds(30)));
        CompletableFuture<Void> blocker = this.probe.block(event("deposit", type));
        CompletableFuture<Long> call = async(() -> keyed.deposit(1));
        soon().until(() -> this.probe.count(event("deposit", type)) == 2);
        CompletableFuture<Void> killed = CompletableFuture.runAsync(() -> this.cluster.kill(holder));
        assertThat(call.join()).isEqualTo(6);
        blocker.complete(null);
        killed.join();
        passivate(type);
        assertThat(savings(type).balance()).isEqualTo(6);
    }

    @Test
    void entityMovesWithItsUnsavedStateWhenItsMemberLeaves() {
        entity("wallet").addUnsaved(5);
        this.cluster.leave(this.cluster.awaitRunning(childId("wallet")));
        assertThat(entity("wallet").balance()).isEqualTo(5);
    }

    @Test
    void declaredExceptionsKeepTheirTypeOnEveryMember() {
        for (TestMember member : this.cluster.members()) {
            Money wallet = entity(member.hub(), "wallet", CallOptions.defaults());
            assertThatExceptionOfType(InsufficientFunds.class).isThrownBy(() -> wallet.withdraw(3))
                .withMessage("3 cents are missing")
                .satisfies((ex) -> assertThat(ex.missing).isEqualTo(3));
            assertThatExceptionOfType(Frozen.class).isThrownBy(() -> wallet.withdraw(-1))
                .satisfies((ex) -> assertThat(ex.reasons).containsExactly("audit"));
        }
        Savings keyed = savings(hub(), "vault", CallOptions.idempotent("a"));
        assertThatExceptionOfType(InsufficientFunds.class).isThrownBy(() -> keyed.withdraw(3));
        savings("vault").deposit(10);
        passivate("vault");
        assertThatExceptionOfType(InsufficientFunds.class).isThrownBy(() -> keyed.withdraw(3));
    }

    @Test
    void ordinaryChildWithoutRunSavesToTheDatabaseAndHasAnAlarm() {
        hub().start(ChildSpec.of(this.id, "account", new Wallets.Account.Args(100))).join().orThrow();
        Money account = hub().client(Money.class, this.id);
        assertThat(account.deposit(5)).isEqualTo(105);
        assertThat(rows("STATE")).as("despite the checkpoint delay of an hour").isOne();
        assertThat(this.cluster.members()).allSatisfy((member) -> assertThatExceptionOfType(InsufficientFunds.class)
            .isThrownBy(() -> member.hub().client(Money.class, this.id).withdraw(200)));
        account.wakeAt(this.probe.instant().plusSeconds(60));
        TestMember holder = this.cluster.awaitRunning(this.id);
        hub().move(this.id, other(holder).hub().localMember().id()).join();
        this.probe.advance(Duration.ofSeconds(60));
        soon().until(() -> account.balance() == 1105);
        hub().stop(this.id).join().orThrow();
        assertThat(this.probe.count("deactivate " + this.id)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = { "wallet", "cart" })
    void deletionRemovesStateAndAlarm(String type) {
        entity(type).deposit(5);
        entity(type).wakeAt(this.probe.instant().plusSeconds(60));
        hub().deleteEntity(Money.class, this.id, CallOptions.defaults().withEntityType(type)).join();
        soon().until(() -> rows("ENTITY") == 0);
        assertThat(entity(type).deposit(1)).isOne();
        passivate(type);
        assertThat(entity(type).balance()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = { "vault", "jar" })
    void deletionRemovesKeys(String type) {
        Savings keyed = savings(hub(), type, CallOptions.idempotent("a"));
        keyed.deposit(5);
        hub().deleteEntity(Savings.class, this.id, CallOptions.defaults().withEntityType(type)).join();
        assertThat(keyed.deposit(1)).isOne();
    }

    @Test
    @Tag("variation")
    void failedWriteIsAnErrorAndIsNeverSeen() {
        Money wallet = entity("wallet");
        wallet.deposit(5);
        this.jdbc.execute("alter table PROCESSHUB_ENTITY rename to AWAY");
        try {
            assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> wallet.deposit(1))
                .withMessageContaining("not confirmed")
                .withMessageContaining("PROCESSHUB_ENTITY");
            assertThatExceptionOfType(ChildCallException.class).isThrownBy(wallet::balance)
                .withMessageContaining("could not be activated")
                .withMessageContaining("PROCESSHUB_ENTITY");
        }
        finally {
            this.jdbc.execute("alter table AWAY rename to PROCESSHUB_ENTITY");
        }
        assertThat(wallet.balance()).isEqualTo(5);
    }

    @Tag("extended")
    @Test
    void nextCallDoesNotRunWhileASaveIsUncommitted() throws SQLException {
        Money wallet = entity("wallet");
        wallet.deposit(5);
        try (Connection blocker = DriverManager.getConnection(this.url, "sa", "");
                Statement sql = blocker.createStatement()) {
            blocker.setAutoCommit(false);
            sql.execute("update PROCESSHUB_ENTITY set epoch = epoch where child_key = '" + childId("wallet") + "'");
            assertThat(CompletableFuture.anyOf(async(() -> wallet.deposit(1)), async(() -> wallet.deposit(2))))
                .failsWithin(TestApplications.LONG)
                .withThrowableThat()
                .withMessageContaining("not confirmed");
            assertThat(this.probe.count(event("deposit", "wallet"))).isEqualTo(2);
        }
    }

    @Test
    void failedActivationFailsTheCallAndTheNextCallTriesAgain() {
        this.probe.activationFails = true;
        try {
            assertThatExceptionOfType(ChildCallException.class).isThrownBy(entity("wallet")::balance)
                .withMessageContaining("the rates are not loaded");
        }
        finally {
            this.probe.activationFails = false;
        }
        assertThat(entity("wallet").deposit(1)).isOne();
    }

    @Test
    void invalidInputChangesNothing() {
        assertThatIllegalArgumentException().isThrownBy(() -> hub().entity(Runnable.class, "a"))
            .withMessageContaining("No entity type implements");
        assertThatIllegalArgumentException().isThrownBy(() -> hub().entity(Money.class, "a"))
            .withMessageContaining("[cart, pot, wallet]");
        assertThatIllegalArgumentException().isThrownBy(() -> entity("account"));
        assertThatIllegalArgumentException().isThrownBy(() -> entity("walet"));
        assertThatIllegalArgumentException().isThrownBy(() -> hub().entity(WalletApi.class, " "));
        assertThatIllegalArgumentException().isThrownBy(() -> hub().entity(WalletApi.class, "x".repeat(498)))
            .withMessageContaining("1 to 497 characters");
        assertThatIllegalArgumentException().isThrownBy(() -> CallOptions.idempotent("x".repeat(513)));
        assertThat(hub().start(ChildSpec.of("a", "wallet", null)).join().errors()).singleElement()
            .isInstanceOf(ChildError.InvalidArgs.class);
        entity("wallet").deposit(5);
        assertThatExceptionOfType(ChildCallException.class)
            .isThrownBy(() -> entity("wallet").annotate("x".repeat(2000)))
            .withMessageContaining("max-state-size")
            .satisfies((ex) -> assertThat(ex.reason()).isEqualTo(Reason.CHILD_THREW));
        assertThat(entity("wallet").balance()).isEqualTo(5);
    }

    @Tag("extended")
    @Test
    void stateAndAlarmsSurviveACrashOfAllMembers() {
        hub().start(ChildSpec.of(this.id, "account", new Wallets.Account.Args(0))).join().orThrow();
        for (Money money : List.of(entity("wallet"), hub().client(Money.class, this.id))) {
            money.deposit(5);
            money.wakeAt(this.probe.instant().plusSeconds(60));
        }
        this.cluster.members().forEach(this.cluster::kill);
        this.probe.advance(Duration.ofSeconds(60));
        this.cluster.join();
        soon()
            .until(() -> this.probe.count(event("alarm", "wallet")) == 1 && this.probe.count("alarm " + this.id) == 1);
        assertThat(entity("wallet").balance()).isEqualTo(1005);
        assertThat(hub().client(Money.class, this.id).balance()).isEqualTo(1005);
    }

    interface Savings {

        long balance();

        long deposit(long cents);

        CompletableFuture<Long> depositLater(long cents);

        long withdraw(long cents) throws InsufficientFunds;

    }

    /** Idempotency keys need a {@link State}. */
    abstract static class Saver implements Savings {

        private final String name;

        private final State<Long> cents;

        Saver(ChildContext<Void> child, State<Long> cents) {
            this.name = child.key().value().replace("@entity/", "");
            this.cents = cents;
        }

        @Override
        public long balance() {
            return this.cents.orElse(0L);
        }

        @Override
        public long deposit(long cents) {
            long total = this.cents.update(0L, (old) -> old + cents);
            Wallets.probe.reach("deposit " + this.name);
            return total;
        }

        @Override
        public CompletableFuture<Long> depositLater(long cents) {
            return async(() -> deposit(cents));
        }

        @Override
        public long withdraw(long cents) throws InsufficientFunds {
            if (cents > balance()) {
                throw new InsufficientFunds(cents - balance());
            }
            return deposit(-cents);
        }

    }

    @HubProcess(value = "vault", idleTimeout = "10m")
    static class Vault extends Saver {

        Vault(ChildContext<Void> child, State<Long> cents) {
            super(child, cents);
        }

    }

    @HubProcess(value = "jar", idleTimeout = "10m", durable = false)
    static class Jar extends Saver {

        Jar(ChildContext<Void> child, State<Long> cents) {
            super(child, cents);
        }

    }

    @Concurrent
    @HubProcess(value = "pool", idleTimeout = "10m")
    static class Pool extends Saver {

        Pool(ChildContext<Void> child, State<Long> cents) {
            super(child, cents);
        }

    }

}
