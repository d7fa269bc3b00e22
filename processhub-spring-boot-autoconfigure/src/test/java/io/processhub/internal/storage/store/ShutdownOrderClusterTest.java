package io.processhub.internal.storage.store;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.zaxxer.hikari.HikariDataSource;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.Hook;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubTemplate;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.spring.test.FreePorts;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.RegistryStore;
import io.processhub.support.H2Databases;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SimpleBeanTargetSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.hazelcast.autoconfigure.HazelcastAutoConfiguration;
import org.springframework.boot.jdbc.HikariCheckpointRestoreLifecycle;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that the last checkpoints reach the database, however the application defines its
 * beans.
 */
@Tag("state")
@Tag("database")
@Tag("events")
@Tag("variation")
class ShutdownOrderClusterTest {

    private static final int CHILDREN = LongRun.size(10, 200);

    private final String url = H2Databases.url();

    @AutoClose
    private final TestApplications applications = new TestApplications();

    @ParameterizedTest
    @ValueSource(classes = { BootPool.class, ProxiedPool.class, SuspendedPool.class, Tunnelled.class, OwnConfig.class,
            OwnInstance.class })
    @Tag("extended")
    @Tag("scaled")
    void lastCheckpointsAreStored(Class<?> application) {
        ConfigurableApplicationContext context = start(application);
        startChildren(context.getBean(ProcessHubTemplate.class));
        context.close();
        assertThat(storedStates()).hasSize(CHILDREN).containsOnly("\"last\"");
    }

    @Test
    @Tag("scaled")
    void lastCheckpointsOfSeveralHubsAreStoredWithLazyInitialization() {
        ConfigurableApplicationContext context = start(BootPool.class, "spring.main.lazy-initialization=true",
                "processhub.hubs.one.hub-id=one", "processhub.hubs.two.hub-id=two");
        context.getBeansOfType(ProcessHubTemplate.class).values().forEach(ShutdownOrderClusterTest::startChildren);
        context.close();
        assertThat(storedStates()).hasSize(2 * CHILDREN).containsOnly("\"last\"");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = { "divergence", "majority-quorum", "database" })
    void lastCheckpointsAreStoredWhenAllMembersStopTogether(String strategy) throws InterruptedException {
        List<ConfigurableApplicationContext> members = IntStream.range(0, 3)
            .mapToObj((i) -> start(BootPool.class, "processhub.partition-tolerance.strategy=" + strategy))
            .toList();
        await().until(() -> members.stream()
            .map((member) -> member.getBean(ProcessHubTemplate.class))
            .allMatch((hub) -> hub.members().size() == 3 && hub.quorum().held()));
        startChildren(members.getFirst().getBean(ProcessHubTemplate.class));
        for (Thread closing : members.stream().map((member) -> Thread.ofPlatform().start(member::close)).toList()) {
            closing.join();
        }
        assertThat(storedStates()).hasSize(CHILDREN).containsOnly("\"last\"");
    }

    @Test
    void pendingHooksRunBeforeTheBeansThatTheyUseAreDestroyed() {
        ConfigurableApplicationContext context = start(Audited.class);
        AuditLog audit = context.getBean(AuditLog.class);
        ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
        hub.start(ChildSpec.of("a", Writer.class)).join().orThrow();
        hub.ask("a", "ready?", String.class).join();
        context.close();
        await().untilAsserted(() -> assertThat(audit.outcome).isEqualTo("written"));
    }

    private ConfigurableApplicationContext start(Class<?> application, String... properties) {
        return this.applications.start(application,
                Stream.concat(
                        Stream.of("spring.datasource.url=" + this.url, "spring.datasource.username=sa",
                                "processhub.durability.store=jdbc", "processhub.durability.checkpoint-delay=1h"),
                        Stream.of(properties))
                    .toArray(String[]::new));
    }

    private static void startChildren(ProcessHubTemplate hub) {
        List<ChildSpec> specs = IntStream.range(0, CHILDREN)
            .mapToObj((i) -> ChildSpec.of("c" + i, Writer.class))
            .toList();
        hub.startAll(specs).join().orThrow();
        specs.forEach((spec) -> hub.ask(spec.key().value(), "ready?", String.class).join());
    }

    private List<String> storedStates() {
        return new JdbcTemplate(new DriverManagerDataSource(this.url, "sa", "")).query(
                "select content from PROCESSHUB_STATE",
                (row, number) -> new String(row.getBytes(1), StandardCharsets.UTF_8));
    }

    private static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setUsername("sa");
        return pool;
    }

    private static Config config() {
        Config config = new Config().setClusterName("test-" + UUID.randomUUID());
        config.setProperty("hazelcast.phone.home.enabled", "false").setProperty("hazelcast.socket.bind.any", "false");
        config.getNetworkConfig()
            .setPort(FreePorts.first(1))
            .getInterfaces()
            .setEnabled(true)
            .addInterface("127.0.0.1");
        config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
        return config;
    }

    /** Writes its last checkpoint when it is stopped. */
    @HubProcess("writer")
    static class Writer implements ChildProcess<Void>, Handover<String>, MessageReceiver<String> {

        private final CountDownLatch running = new CountDownLatch(1);

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            try {
                child.checkpoint("first");
                this.running.countDown();
                child.sleep(Duration.ofDays(1));
            }
            finally {
                child.checkpoint("last");
            }
        }

        @Override
        public String receive(String message) throws InterruptedException {
            this.running.await();
            return "ready";
        }

        @Override
        public String exportState() {
            return "last";
        }

        @Override
        public void importState(String state) {
        }

    }

    @PlainApplication
    @ImportAutoConfiguration(DataSourceAutoConfiguration.class)
    @Import(Writer.class)
    static class BootPool {

        /** Makes Spring create the hub before the pool, and so destroy the pool first. */
        @Bean
        Object service(List<ProcessHubTemplate> hubs) {
            return new Object();
        }

    }

    /** The proxy switches to a pool that is created after all other beans. */
    static class ProxiedPool extends BootPool {

        private final SimpleBeanTargetSource target = new SimpleBeanTargetSource();

        @EventListener(ApplicationReadyEvent.class)
        void switchPool() {
            this.target.setTargetBeanName("secondPool");
        }

        @Bean
        @Lazy
        HikariDataSource secondPool(@Value("${spring.datasource.url}") String url) {
            return pool(url);
        }

        @Bean
        @Lazy
        HikariDataSource firstPool(@Value("${spring.datasource.url}") String url) {
            return pool(url);
        }

        @Bean
        @Lazy
        @Primary
        DataSource proxy(BeanFactory beans) {
            this.target.setTargetBeanName("firstPool");
            this.target.setBeanFactory(beans);
            return ProxyFactory.getProxy(DataSource.class, this.target);
        }

    }

    /** Spring Boot adds this lifecycle bean when CRaC is on the class path. */
    static class SuspendedPool extends BootPool {

        @Bean
        HikariDataSource suspendable(@Value("${spring.datasource.url}") String url) {
            HikariDataSource pool = pool(url);
            pool.setAllowPoolSuspension(true);
            return pool;
        }

        @Bean
        HikariCheckpointRestoreLifecycle suspension(DataSource pool, ConfigurableApplicationContext context) {
            return new HikariCheckpointRestoreLifecycle(pool, context);
        }

    }

    /** The database is reachable only until a lifecycle bean of the first phase stops. */
    static class Tunnelled extends BootPool {

        @Bean
        Tunnel tunnel() {
            return new Tunnel();
        }

        @Bean
        DataSource throughTunnel(Tunnel tunnel, @Value("${spring.datasource.url}") String url) {
            return new DriverManagerDataSource(url, "sa", "") {

                @Override
                public Connection getConnection() throws SQLException {
                    if (!tunnel.isRunning()) {
                        throw new SQLException("The tunnel is closed");
                    }
                    return super.getConnection();
                }

            };
        }

    }

    static class Tunnel implements SmartLifecycle {

        private volatile boolean running = true;

        @Override
        public void start() {
            this.running = true;
        }

        @Override
        public void stop() {
            this.running = false;
        }

        @Override
        public boolean isRunning() {
            return this.running;
        }

    }

    @ImportAutoConfiguration(HazelcastAutoConfiguration.class)
    static class OwnConfig extends ProxiedPool {

        @Bean
        Config hazelcastConfig() {
            return config();
        }

    }

    static class OwnInstance extends ProxiedPool {

        @Bean
        HazelcastInstance hazelcast(RegistryStore registry, DurableStates states) {
            Config config = HazelcastConfigs.store(HazelcastConfigs.complete(config()), "default", registry);
            return Hazelcast
                .newHazelcastInstance(HazelcastConfigs.store(config, "default", states, Duration.ofHours(1)));
        }

    }

    static class Audited extends BootPool {

        @Bean
        @Lazy
        AuditLog auditLog() {
            return new AuditLog();
        }

        @Bean
        Hook<ProcessHubEvent.DrainCompleted> audit(@Lazy AuditLog log) {
            return Hook.of("audit", ProcessHubEvent.DrainCompleted.class, (event) -> log.write());
        }

    }

    /** A slow resource. */
    static class AuditLog implements DisposableBean {

        private final CountDownLatch closed = new CountDownLatch(1);

        private volatile String outcome = "not called";

        void write() throws InterruptedException {
            this.outcome = this.closed.await(500, TimeUnit.MILLISECONDS) ? "closed too early" : "written";
        }

        @Override
        public void destroy() {
            this.closed.countDown();
        }

    }

}
