package io.processhub.internal.spring.autoconfigure;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubOperations;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.support.FixedPlacement;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TestDatabase;
import io.processhub.support.TestJvm;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.container.ContainerImageMetadata;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceProperties;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests the setups in which a developer first meets the hub, without any property. */
@Tag("configuration")
@Tag("database")
@Tag("test-kits")
class DevelopmentSetupsClusterTest {

    /** The database of the current test, for the contexts that it starts. */
    private static volatile String url = "";

    @Test
    void aTestUsesItsEmbeddedDatabase() {
        inTest(WithH2.class, DevelopmentSetupsClusterTest::assertTransactionsAndMessagesWork);
    }

    @Tag("variation")
    @ParameterizedTest
    @ValueSource(classes = { WithH2BehindAPrimary.class, WithH2BesideAnotherDatabase.class })
    void aTestUsesTheEmbeddedDatabaseOfItsPrimaryDataSource(Class<?> test) {
        inTest(test, DevelopmentSetupsClusterTest::assertTransactionsAndMessagesWork);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(
            classes = { WithServiceConnection.class, WithDynamicUrl.class, WithServiceConnectionBehindAPrimary.class,
                    WithDynamicUrlsBehindAPrimary.class, WithDynamicDataSourceProperties.class })
    void aTestUsesTheDatabaseThatItProvides(Class<?> test) {
        try (TestDatabase database = TestDatabase.postgres()) {
            url = database.url();

            inTest(test, DevelopmentSetupsClusterTest::assertTransactionsAndMessagesWork);

            assertThat(database.jdbc().queryForList("select 1 from PROCESSHUB_ENTITY")).isEmpty();
        }
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(classes = { WithRealDatabase.class, WithRealWriterBehindAPrimary.class })
    void aTestDoesNotTakeTheApplicationsDatabaseForItsOwn(Class<?> test) {
        try (TestDatabase database = TestDatabase.postgres()) {
            url = database.url();

            assertThatThrownBy(() -> inTest(test, (_) -> {
            })).hasStackTraceContaining("the hub would not use it");

            assertThat(database.jdbc().queryForList("select 1 from pg_tables where tablename like 'processhub%'"))
                .isEmpty();
        }
    }

    @Tag("extended")
    @ExtendWith(OutputCaptureExtension.class)
    @Test
    void instancesOnEmbeddedDatabasesUseThemAndStayApart(CapturedOutput output) {
        String port = "processhub.cluster.port=" + FixedPlacement.ports();
        try (ConfigurableApplicationContext first = develop(new SpringApplicationBuilder(Application.class), port);
                ConfigurableApplicationContext second = develop(new SpringApplicationBuilder(Application.class),
                        port)) {
            assertTransactionsAndMessagesWork(first);
            assertTransactionsAndMessagesWork(second);

            assertThat(second.getBean(ProcessHubTemplate.class).members()).hasSize(1);
            assertThat(output).contains("no other instance can join").doesNotContain("Searching for members");
        }
    }

    @Tag("variation")
    @ParameterizedTest
    @ValueSource(strings = { "processhub.cluster.join.members=127.0.0.1:1", "processhub.cluster.name=shop",
            "processhub.cluster.bind-address=127.0.0.1" })
    void membersThatAreMeantToMeetDoNotStoreTheirStatesInEmbeddedDatabases(String setting) {
        assertThatThrownBy(() -> develop(new SpringApplicationBuilder(Application.class), setting))
            .hasStackTraceContaining("the hub has no database");
    }

    @Tag("variation")
    @Test
    void anEmbeddedDatabaseDoesNotExcuseLoopbackOnACloudPlatform() {
        assertThatThrownBy(
                () -> develop(new SpringApplicationBuilder(Application.class), "spring.main.cloud-platform=kubernetes"))
            .hasStackTraceContaining("each would run every child");
    }

    @ParameterizedTest
    @ValueSource(strings = { "jdbc:h2:mem:shop", "jdbc:p6spy:h2:mem:shop", "jdbc:hsqldb:mem:shop" })
    void anEmbeddedUrlDoesNotSelectThePreset(String embedded) {
        MockEnvironment environment = new MockEnvironment().withProperty("spring.datasource.url", embedded);
        DerivedDefaults.applyAll(environment);
        assertThat(environment.getProperty("processhub.preset")).isNull();
    }

    /** Spring Boot's support for Docker Compose registers such a definition. */
    @Tag("long")
    @Test
    void aContainerNeedsNoSettingAndKeepsTheStates() {
        try (TestDatabase database = TestDatabase.postgres()) {
            for (int run = 1; run <= 2; run++) {
                RootBeanDefinition details = new RootBeanDefinition(Details.class, () -> new Details(database.url()));
                new ContainerImageMetadata("postgres").addTo(details);
                try (ConfigurableApplicationContext context = develop(
                        new SpringApplicationBuilder(Application.class).initializers(
                                (starting) -> ((BeanDefinitionRegistry) starting).registerBeanDefinition("details",
                                        details)),
                        "processhub.cluster.bind-address=127.0.0.1",
                        "processhub.cluster.port=" + FixedPlacement.ports())) {
                    assertThat(wallet(context.getBean(ProcessHubTemplate.class)).deposit(1)).isEqualTo(run);
                }
            }
        }
    }

    @Tag("long")
    @Test
    void aTestClusterUsesTheDataOfAnApplicationOnlyIfItNamesTheHub() {
        try (TestDatabase database = TestDatabase.postgres()) {
            String[] settings = { "spring.datasource.url=" + database.url(),
                    "processhub.durability.initialize-schema=always", "processhub.cluster.bind-address=127.0.0.1",
                    "processhub.cluster.port=" + FixedPlacement.ports() };
            try (ConfigurableApplicationContext stopped = develop(new SpringApplicationBuilder(Application.class),
                    settings)) {
                wallet(stopped.getBean(ProcessHubTemplate.class)).deposit(100);
            }

            try (ClusterTestKit kit = ClusterTestKit.of(Application.class)
                .properties(settings)
                .properties("spring.main.web-application-type=none")
                .start(2)) {
                assertThat(wallet(kit.hub()).deposit(1)).isOne();
            }

            assertThat(database.jdbc().queryForList("select hub_id from PROCESSHUB_ENTITY", String.class))
                .containsExactly("default");
            try (ClusterTestKit kit = ClusterTestKit.of(Application.class)
                .properties(settings)
                .properties("spring.main.web-application-type=none", "processhub.hub-id=default")
                .start(1)) {
                assertThat(wallet(kit.hub()).deposit(1)).isEqualTo(101);
            }
        }
    }

    /**
     * The task advertises an address at which nothing listens, and so does the worker.
     */
    @Tag("long")
    @Test
    void aTaskThatReachesOnlyTheDatabaseSendsMessages() {
        try (TestDatabase database = TestDatabase.postgres()) {
            List<String> settings = List.of("spring.datasource.url=" + database.url(),
                    "processhub.durability.initialize-schema=always", "processhub.cluster.bind-address=127.0.0.1");
            try (ConfigurableApplicationContext worker = develop(new SpringApplicationBuilder(Application.class),
                    TestCluster.merge(settings, "processhub.cluster.port=" + FixedPlacement.ports(),
                            "processhub.cluster.advertised-address=127.0.0.1:" + FixedPlacement.ports()));
                    ConfigurableApplicationContext task = develop(new SpringApplicationBuilder(Application.class),
                            TestCluster.merge(settings, "processhub.cluster.port=" + FixedPlacement.ports(),
                                    "processhub.cluster.advertised-address=127.0.0.1:" + FixedPlacement.ports(),
                                    "processhub.cluster.call-only=true"))) {
                ProcessHubTemplate hub = task.getBean(ProcessHubTemplate.class);

                hub.send(HubMessage.toEntity(Wallet.class, "ada", (wallet) -> wallet.deposit(5)));

                await().until(() -> wallet(worker.getBean(ProcessHubTemplate.class)).deposit(0) == 5);
                assertThatExceptionOfType(ChildCallException.class)
                    .isThrownBy(() -> hub
                        .entity(Wallet.class, "ada", CallOptions.defaults().withTimeout(Duration.ofSeconds(1)))
                        .deposit(1))
                    .matches(ChildCallException::wasNotExecuted)
                    .withMessageContaining("worker");
            }
        }
    }

    @Tag("long")
    @Test
    void aTrainingRunNeedsNoVariablesForTheArgumentsOfChildren() throws IOException {
        try (TestJvm jvm = TestJvm.of(Application.class)
            .options("-Dspring.context.exit=onRefresh")
            .start("spring.main.web-application-type=none", "processhub.children[0].id=feed",
                    "processhub.children[0].type=feed", "processhub.children[0].args.password=${FEED_PASSWORD}",
                    "processhub.children[0].args.port=${FEED_PORT}", "processhub.children[0].metadata.site=${SITE}")) {
            assertThat(jvm.exitCode()).withFailMessage(jvm::ending).isZero();
        }
    }

    @Tag("long")
    @Test
    void aBatchJobHasToSayWhetherItIsAWorker() throws IOException {
        List<String> classPath = new ArrayList<>(TestJvm.classPath());
        Stream.of(Objects.requireNonNull(new File("target/batch").listFiles()))
            .map(File::getAbsolutePath)
            .forEach(classPath::add);
        List<String> settings = List.of("spring.main.web-application-type=none", "processhub.durability.store=none",
                "processhub.cluster.port=" + FixedPlacement.ports());
        try (TestJvm open = TestJvm.of(Job.class).classPath(classPath).start(TestCluster.merge(settings));
                TestJvm job = TestJvm.of(Job.class)
                    .classPath(classPath)
                    .start(TestCluster.merge(settings, "processhub.cluster.call-only=true"));
                TestJvm worker = TestJvm.of(Job.class)
                    .classPath(classPath)
                    .start(TestCluster.merge(settings, "processhub.cluster.call-only=false"))) {
            open.awaitLog("processhub.cluster.call-only=true");
            assertThat(open.exitCode()).isNotZero();
            assertThat(job.exitCode()).withFailMessage(job::ending).isZero();
            worker.awaitLog("Hub 'default' runs on");
        }
    }

    /** A stub matches its arguments by equality. */
    @Test
    void theValuesOfTheApiCanBeCompared() {
        assertThat(CallOptions.idempotent("k")).isEqualTo(CallOptions.idempotent("k"))
            .hasSameHashCodeAs(CallOptions.idempotent("k"))
            .isNotEqualTo(CallOptions.idempotent("other"));
        assertThat(Stream.of(ProcessHubOperations.class.getMethods())
            .flatMap(
                    (method) -> Stream.concat(Stream.of(method.getReturnType()), Stream.of(method.getParameterTypes())))
            .filter((type) -> type.getName().startsWith("io.processhub") && !type.isInterface() && !type.isEnum()))
            .isNotEmpty()
            .allSatisfy((type) -> assertThat(type.getDeclaredMethods()).as(type.getName())
                .extracting(Method::getName)
                .contains("equals", "hashCode"));
    }

    private static ConfigurableApplicationContext develop(SpringApplicationBuilder application, String... properties) {
        return TestApplications.run(application,
                TestCluster.merge(List.of("spring.application.name=shop"), properties));
    }

    private static void inTest(Class<?> testClass, Consumer<ApplicationContext> body) {
        TestContext test = new TestContextManager(testClass).getTestContext();
        try {
            body.accept(test.getApplicationContext());
        }
        finally {
            test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
        }
    }

    private static void assertTransactionsAndMessagesWork(ApplicationContext context) {
        ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
        assertThat(wallet(hub).deposit(1)).isOne();
        hub.send(HubMessage.toEntity(Wallet.class, "ada", (wallet) -> wallet.deposit(2)));
        await().until(() -> wallet(hub).deposit(0) == 3);
    }

    private static Wallet wallet(ProcessHubTemplate hub) {
        return hub.entity(Wallet.class, "ada");
    }

    public interface Wallet {

        int deposit(int cents);

    }

    @HubEntity("wallet")
    static class WalletEntity implements Wallet {

        private final State<Integer> balance;

        WalletEntity(State<Integer> balance) {
            this.balance = balance;
        }

        @Override
        @Transactional
        public int deposit(int cents) {
            return this.balance.update(0, (before) -> before + cents);
        }

    }

    @HubProcess("feed")
    static class Feed implements ChildProcess<Feed.Args> {

        record Args(String password, int port) {
        }

        @Override
        public void run(ChildContext<Args> child) throws InterruptedException {
            child.sleep(Duration.ofDays(1));
        }

    }

    @PlainApplication
    @ImportAutoConfiguration({ DataSourceAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class,
            TransactionAutoConfiguration.class })
    @Import({ WalletEntity.class, Feed.class })
    static class Application {

        static void main(String[] arguments) {
            SpringApplication.run(Application.class, arguments);
        }

    }

    @EnableAutoConfiguration
    static class Job {

        static void main(String[] arguments) {
            SpringApplication.run(Job.class, arguments);
        }

    }

    record Details(String getJdbcUrl) implements JdbcConnectionDetails {

        @Override
        public String getUsername() {
            return "postgres";
        }

        @Override
        public String getPassword() {
            return "";
        }

    }

    @SpringBootTest(classes = Application.class, webEnvironment = WebEnvironment.NONE)
    static class WithH2 {

    }

    @SpringBootTest(classes = { Application.class, WithServiceConnection.Container.class },
            webEnvironment = WebEnvironment.NONE)
    static class WithServiceConnection {

        @TestConfiguration(proxyBeanMethods = false)
        static class Container {

            @Bean
            JdbcConnectionDetails details() {
                return new Details(url);
            }

        }

    }

    @SpringBootTest(classes = Application.class, webEnvironment = WebEnvironment.NONE)
    static class WithDynamicUrl {

        @DynamicPropertySource
        static void database(DynamicPropertyRegistry registry) {
            registry.add("spring.datasource.url", () -> url);
        }

    }

    static class Routing {

        @Bean
        @Primary
        DataSource routing(@Qualifier("writer") DataSource first, @Qualifier("replica") DataSource replica) {
            LazyConnectionDataSourceProxy routing = new LazyConnectionDataSourceProxy(first);
            routing.setReadOnlyDataSource(replica);
            return routing;
        }

    }

    /** The methods are private, so that the build generates no metadata for them. */
    static class PoolsFromProperties {

        @Bean
        @ConfigurationProperties("shop.writer")
        private HikariDataSource writer() {
            return new HikariDataSource();
        }

        @Bean
        @ConfigurationProperties("shop.replica")
        private HikariDataSource replica() {
            return new HikariDataSource();
        }

    }

    @SpringBootTest(classes = { Application.class, Routing.class, PoolsFromProperties.class },
            webEnvironment = WebEnvironment.NONE,
            properties = { "shop.writer.jdbc-url=jdbc:h2:mem:routed", "shop.replica.jdbc-url=jdbc:h2:mem:routed" })
    static class WithH2BehindAPrimary {

    }

    @SpringBootTest(classes = { Application.class, WithH2BesideAnotherDatabase.Databases.class },
            webEnvironment = WebEnvironment.NONE)
    static class WithH2BesideAnotherDatabase {

        static class Databases {

            @Bean
            @Primary
            DataSource orders() {
                return new DriverManagerDataSource("jdbc:h2:mem:orders;DB_CLOSE_DELAY=-1");
            }

            @Bean
            DataSource warehouse() {
                return new DriverManagerDataSource("jdbc:unavailable:warehouse");
            }

        }

    }

    @SpringBootTest(classes = { Application.class, Routing.class, PoolsFromProperties.class },
            webEnvironment = WebEnvironment.NONE)
    static class WithDynamicUrlsBehindAPrimary {

        @DynamicPropertySource
        static void database(DynamicPropertyRegistry registry) {
            registry.add("shop.writer.jdbc-url", () -> url);
            registry.add("shop.replica.jdbcUrl", () -> url);
        }

    }

    @SpringBootTest(classes = { Application.class, Routing.class, WithDynamicDataSourceProperties.Pools.class },
            webEnvironment = WebEnvironment.NONE)
    static class WithDynamicDataSourceProperties {

        @DynamicPropertySource
        static void database(DynamicPropertyRegistry registry) {
            registry.add("shop.writer.url", () -> url);
            registry.add("shop.replica.url", () -> url);
        }

        static class Pools {

            @Bean
            @ConfigurationProperties("shop.writer")
            private DataSourceProperties writerProperties() {
                return new DataSourceProperties();
            }

            @Bean
            @ConfigurationProperties("shop.replica")
            private DataSourceProperties replicaProperties() {
                return new DataSourceProperties();
            }

            @Bean
            DataSource writer(@Qualifier("writerProperties") DataSourceProperties properties) {
                return properties.initializeDataSourceBuilder().build();
            }

            @Bean
            DataSource replica(@Qualifier("replicaProperties") DataSourceProperties properties) {
                return properties.initializeDataSourceBuilder().build();
            }

        }

    }

    @SpringBootTest(classes = { Application.class, Routing.class, WithServiceConnection.Container.class,
            WithServiceConnectionBehindAPrimary.Pools.class }, webEnvironment = WebEnvironment.NONE)
    static class WithServiceConnectionBehindAPrimary {

        static class Pools {

            @Bean
            DataSource writer(JdbcConnectionDetails details) {
                return new DriverManagerDataSource(details.getJdbcUrl());
            }

            @Bean
            DataSource replica(JdbcConnectionDetails details) {
                return new DriverManagerDataSource(details.getJdbcUrl());
            }

        }

    }

    @SpringBootTest(classes = { Application.class, Routing.class, WithRealWriterBehindAPrimary.Production.class,
            WithRealWriterBehindAPrimary.Replica.class }, webEnvironment = WebEnvironment.NONE)
    static class WithRealWriterBehindAPrimary {

        static class Production {

            @Bean
            DataSource writer() {
                return new DriverManagerDataSource(url);
            }

        }

        @TestConfiguration(proxyBeanMethods = false)
        static class Replica {

            @Bean
            DataSource replica() {
                return new DriverManagerDataSource("jdbc:h2:mem:replica");
            }

        }

    }

    @SpringBootTest(classes = { Application.class, WithRealDatabase.Production.class },
            webEnvironment = WebEnvironment.NONE)
    static class WithRealDatabase {

        static class Production {

            @Bean
            DataSource dataSource() {
                return new DriverManagerDataSource(url);
            }

        }

    }

}
