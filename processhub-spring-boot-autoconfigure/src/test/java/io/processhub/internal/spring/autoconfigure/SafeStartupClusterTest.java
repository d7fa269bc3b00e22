package io.processhub.internal.spring.autoconfigure;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.Handover;
import io.processhub.HubEntity;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.support.FixedPlacement;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TestDatabase;
import org.assertj.core.api.AbstractStringAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Tests the product's own defaults, without those of the test support. An application
 * either starts safely, or fails with advice that works.
 */
@Tag("configuration")
@Tag("database")
class SafeStartupClusterTest {

    private static final String CREATE_TABLES = "processhub.durability.initialize-schema=always";

    private static final String IN_MEMORY = "processhub.durability.store=none";

    private static final String ONLY_STORE = "processhub.durability.store=jdbc";

    private static final List<Class<?>> WALLETS = List.of(TestApplications.Plain.class, WalletEntity.class);

    private static final List<Class<?>> WITH_DATABASE = List.of(TestApplications.Plain.class, Jdbc.class,
            WalletEntity.class);

    @AutoClose
    private final TestApplications applications = new TestApplications();

    @Tag("extended")
    @Test
    void aDatabaseKeepsTheStatesOnceItHasTheTables() {
        try (TestDatabase database = TestDatabase.postgres(); TestApplications _ = this.applications) {
            assertFails(() -> start(WITH_DATABASE, url(database))).contains("initialize-schema to always",
                    "stop them all first", "processhub.durability.store to none");
            assertThat(deposit(start(WITH_DATABASE, url(database), CREATE_TABLES))).isOne();
            this.applications.close();
            assertThat(deposit(start(WITH_DATABASE, url(database)))).isEqualTo(2);
        }
    }

    @Tag("long")
    @Test
    void membersWithOneDatabaseMeetWhereverTheyListen() {
        try (TestDatabase database = TestDatabase.postgres(); TestApplications _ = this.applications) {
            assertThat(deposit(start(WITH_DATABASE, url(database), CREATE_TABLES))).isOne();
            assertThat(deposit(start(WITH_DATABASE, url(database), otherPorts()))).isEqualTo(2);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = { "processhub.enabled=true", ONLY_STORE })
    void membersWithDifferentDatabasesStayApart(String setting) {
        try (TestDatabase production = TestDatabase.postgres();
                TestDatabase staging = TestDatabase.postgres();
                TestApplications _ = this.applications) {
            ProcessHubTemplate first = start(WITH_DATABASE, url(production), CREATE_TABLES, setting);
            ProcessHubTemplate second = start(WITH_DATABASE, url(staging), CREATE_TABLES, setting);
            assertThat(List.of(deposit(first), deposit(second))).containsExactly(1, 1);
            assertThat(deposit(start(WITH_DATABASE, url(staging), setting))).isEqualTo(2);
            assertThat(first.members()).hasSize(1);
        }
    }

    @Tag("extended")
    @Test
    void aDataSourceBeanNeedsASettingUnlessItIsEmbedded(@TempDir Path directory) {
        List<Class<?>> sources = List.of(TestApplications.Plain.class, TestApplications.Database.class);
        String file = "test.database=jdbc:h2:file:" + directory.resolve("shop");
        assertFails(() -> start(sources, file)).contains("processhub.preset=database", IN_MEMORY);
        start(sources, file, IN_MEMORY);
        start(sources, "test.database=" + H2Databases.url());
    }

    @Tag("long")
    @Test
    void theTablesOfAHubBelongToOneApplication() {
        try (TestDatabase database = TestDatabase.postgres(); TestApplications _ = this.applications) {
            String[] preset = { url(database), CREATE_TABLES, "processhub.preset=database" };
            deposit(start(WITH_DATABASE, preset));
            String[] billing = TestCluster.merge(List.of(preset), "spring.application.name=billing");
            assertFails(() -> start(WITH_DATABASE, billing)).contains("'shop'", "processhub.hub-id=billing",
                    "processhub.hub-id=default", "processhub.cluster.call-only=true");
            assertThat(Stream.of("hub-id=billing", "hub-id=default", "cluster.call-only=true")
                .map((advice) -> TestCluster.merge(List.of(billing), "processhub." + advice))
                .map((properties) -> deposit(start(WITH_DATABASE, properties)))).containsExactly(1, 2, 3);
        }
    }

    @Tag("long")
    @Test
    void anApplicationDoesNotClaimAHubThatItHasDisabled() {
        try (TestDatabase database = TestDatabase.postgres(); TestApplications _ = this.applications) {
            String[] hubs = { url(database), CREATE_TABLES, "processhub.preset=database",
                    "processhub.hubs.orders.lease-duration=5s", "processhub.hubs.invoices.lease-duration=5s" };
            start(WITH_DATABASE, TestCluster.merge(List.of(hubs), "processhub.hubs.invoices.enabled=false"));
            assertThat(deposit(start(WITH_DATABASE, TestCluster.merge(List.of(hubs), "spring.application.name=billing",
                    "processhub.hubs.orders.enabled=false"))))
                .isOne();
        }
    }

    @Test
    void aStateWithoutADatabaseIsAChoice() {
        assertFails(() -> start(WALLETS)).contains("[wallet]", IN_MEMORY);
        assertFails(() -> start(WALLETS, "processhub.hubs.other.lease-duration=2s")).contains(IN_MEMORY);
        assertThat(deposit(start(WALLETS, IN_MEMORY))).isOne();
    }

    @Tag("variation")
    @Test
    void anIdempotencyKeyNeedsAStateAndThereforeAChoice() {
        List<Class<?>> sources = List.of(TestApplications.Plain.class, FieldWallet.class);
        CallOptions keyed = CallOptions.defaults().withIdempotencyKey("first");
        ProcessHubTemplate hub = start(sources);
        assertThatExceptionOfType(ChildCallException.class)
            .isThrownBy(() -> hub.entity(Wallet.class, "1", keyed).deposit())
            .withMessageContaining("State");
        assertThat(deposit(hub)).isOne();
        this.applications.close();
        assertThat(start(WALLETS, IN_MEMORY).entity(Wallet.class, "1", keyed).deposit()).isOne();
    }

    /** The member only advertises this address, which is reserved for documentation. */
    @Tag("variation")
    @Test
    void aMemberBeyondLoopbackNeedsAStrategyAndADecisionOnTls() {
        List<String> reachable = List.of(IN_MEMORY, "processhub.cluster.join.mode=single",
                "processhub.cluster.advertised-address=192.0.2.1");
        String majority = "processhub.partition-tolerance.strategy=majority-quorum";
        String noTls = "processhub.cluster.ssl.generate-keys=false";
        assertFails(() -> start(WALLETS, TestCluster.merge(reachable))).contains(majority, noTls,
                "processhub.cluster.join.members");
        assertFails(() -> start(WALLETS, TestCluster.merge(reachable, majority, noTls)))
            .contains("initial-cluster-size")
            .doesNotContain(noTls);
        assertFails(() -> start(WALLETS, IN_MEMORY, "processhub.cluster.bind-address=192.0.2.*")).contains(majority);
        assertThat(deposit(start(WALLETS,
                TestCluster.merge(reachable, "processhub.partition-tolerance.strategy=divergence", noTls))))
            .isOne();
    }

    @Tag("variation")
    @Test
    void theDefaultOfLoopbackFailsOnACloudPlatform() {
        String platform = "spring.main.cloud-platform=kubernetes";
        assertFails(() -> start(WALLETS, IN_MEMORY, platform)).contains("processhub.cluster.bind-address=auto",
                "processhub.cluster.join.mode=single");
        start(WALLETS, IN_MEMORY, platform, "processhub.cluster.join.mode=single");
    }

    /** The members cannot find each other, as if a firewall separated them. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "processhub.preset=database, processhub.cluster.name=elsewhere",
            "processhub.preset=database, processhub.cluster.ssl.generate-keys=false",
            ONLY_STORE + ", processhub.enabled=true" })
    void aMemberThatCannotReachTheRunningOnesFails(String setup, String difference) {
        try (TestDatabase database = TestDatabase.postgres(); TestApplications _ = this.applications) {
            ProcessHubTemplate staging = start(WITH_DATABASE, url(database), CREATE_TABLES, setup);
            deposit(staging);
            String ports = otherPorts();
            CompletableFuture<ProcessHubTemplate> laptop = CompletableFuture.supplyAsync(
                    () -> start(WITH_DATABASE, url(database), setup, difference, ports), Thread::startVirtualThread);
            assertFails(() -> TestApplications.get(laptop)).contains("cannot join the running members",
                    staging.members().getFirst().name());
            assertThat(deposit(staging)).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @CsvSource({ "sources.keep-removed=3600, 3600s", "sources.keep-removed=172800, 172800s",
            "hub-id=${TENANT}, ${TENANT} has no value", "cluster.join.members=${PEERS}, ${PEERS} has no value",
            "cluster.secret=${SECRET}, a variable that is missing" })
    void aValueThatWasNotMeantIsRejected(String property, String advice) {
        assertThatThrownBy(() -> start(WALLETS, IN_MEMORY, "processhub." + property)).hasStackTraceContaining(advice);
    }

    @ParameterizedTest
    @CsvSource({ "PROCESSHUB_PRESET, preset=database", "PROCESSHUB_DURABILITY_STORE, durability.store=jdbc",
            "PROCESSHUB_CLUSTER_JOIN_MEMBERS, cluster.join.members[0]=127.0.0.1:1",
            "PROCESSHUB_SOURCES_KEEPREMOVED, sources.keep-removed=1h" })
    void anEmptyVariableMustNotHideAValue(String variable, String property) {
        TestApplications.runner("processhub." + property)
            .withInitializer((context) -> context.getEnvironment()
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource("test-systemEnvironment", Map.of(variable, ""))))
            .run((context) -> assertThat(context).getFailure().hasStackTraceContaining("The value is empty"));
    }

    private ProcessHubTemplate start(List<Class<?>> sources, String... properties) {
        return this.applications
            .start(sources, TestCluster.merge(List.of(TestCluster.PRODUCT_DEFAULTS, "spring.application.name=shop"),
                    Stream.concat(sources.contains(Jdbc.class) ? Stream.of("processhub.cluster.bind-address=127.0.0.1")
                            : Stream.empty(), Stream.of(properties))
                        .toArray(String[]::new)))
            .getBean(ProcessHubTemplate.class);
    }

    private static String url(TestDatabase database) {
        return "spring.datasource.url=" + database.url();
    }

    private static String otherPorts() {
        return "processhub.cluster.port=" + FixedPlacement.ports();
    }

    private static int deposit(ProcessHubTemplate hub) {
        return hub.entity(Wallet.class, "1").deposit();
    }

    /** Assert on the description and the action of the failure analysis. */
    private static AbstractStringAssert<?> assertFails(ThrowingCallable startup) {
        Throwable failure = catchThrowable(startup);
        return assertThat(Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
            .filter(HubStartException.class::isInstance)
            .map((cause) -> cause.getMessage() + " " + ((HubStartException) cause).action())
            .findFirst()
            .orElseThrow(() -> new AssertionError("Expected a failure analysis", failure)));
    }

    public interface Wallet {

        int deposit();

    }

    @HubEntity("wallet")
    static class WalletEntity implements Wallet {

        private final State<Integer> balance;

        WalletEntity(State<Integer> balance) {
            this.balance = balance;
        }

        @Override
        public int deposit() {
            return this.balance.update(0, (before) -> before + 1);
        }

    }

    @HubEntity("wallet")
    static class FieldWallet implements Wallet, Handover<Integer> {

        private int balance;

        @Override
        public int deposit() {
            return ++this.balance;
        }

        @Override
        public Integer exportState() {
            return this.balance;
        }

        @Override
        public void importState(Integer state) {
            this.balance = state;
        }

    }

    @ImportAutoConfiguration(DataSourceAutoConfiguration.class)
    static class Jdbc {

    }

}
