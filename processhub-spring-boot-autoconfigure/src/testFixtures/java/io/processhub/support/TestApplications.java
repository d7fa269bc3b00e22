package io.processhub.support;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.zaxxer.hikari.HikariDataSource;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.internal.spring.test.ConcurrentStartup;
import io.processhub.test.ClusterTestKit;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.awaitility.Awaitility.await;

/**
 * The harness for Spring Boot applications in this JVM, which are the members of an
 * isolated cluster.
 */
public final class TestApplications implements AutoCloseable {

    /**
     * The timeout for everything that a test expects to happen, and the default of
     * {@code await()}. It only ends a failing test, so it allows for a very busy machine.
     */
    public static final Duration LONG = Duration.ofSeconds(Long.getLong("tests.timeout", 120));

    public final TestCluster cluster = new TestCluster();

    private final List<ConfigurableApplicationContext> contexts = new CopyOnWriteArrayList<>();

    private final Map<ProcessHubTemplate, ConfigurableApplicationContext> byHub = new ConcurrentHashMap<>();

    private final @Nullable String presetDatabase;

    private final String[] common;

    public TestApplications() {
        this(null);
    }

    private TestApplications(@Nullable String presetDatabase, String... common) {
        this.presetDatabase = presetDatabase;
        this.common = common;
    }

    /**
     * Use the database preset. Each member has its own port range, so members can find
     * each other only through the database.
     */
    public static TestApplications withPreset(String url, String... common) {
        return new TestApplications(url, common);
    }

    /**
     * Return the library's own kit with the same defaults, for a test that needs kills,
     * partitions or a test clock.
     */
    public static ClusterTestKit kit(Class<?>... sources) {
        return ClusterTestKit.of(sources)
            .properties(TestCluster.LONG_LEASE, "spring.main.web-application-type=none", "processhub.hub-id=default",
                    "processhub.cluster.port=" + FixedPlacement.ports());
    }

    public ConfigurableApplicationContext start(Class<?> application, String... properties) {
        return start(List.of(application), properties);
    }

    public ConfigurableApplicationContext start(List<Class<?>> sources, String... properties) {
        List<String> defaults = new ArrayList<>(List.of(TestCluster.LONG_LEASE));
        defaults.addAll((this.presetDatabase == null) ? List.of(this.cluster.properties())
                : List.of("spring.main.banner-mode=off", "logging.level.io.processhub=info",
                        "spring.application.name=" + sources.getFirst().getSimpleName(),
                        "test.database=" + this.presetDatabase, "processhub.preset=database", TestCluster.TEST_DEFAULTS,
                        "processhub.cluster.bind-address=127.0.0.1",
                        "processhub.cluster.port=" + FixedPlacement.ports()));
        defaults.addAll(List.of(this.common));
        ConfigurableApplicationContext context = run(new SpringApplicationBuilder(sources.toArray(Class<?>[]::new)),
                TestCluster.merge(defaults, properties));
        this.contexts.add(context);
        return context;
    }

    public ProcessHubTemplate startHub(Class<?> application, String... properties) {
        ConfigurableApplicationContext context = start(application, properties);
        this.byHub.put(context.getBean(ProcessHubTemplate.class), context);
        return context.getBean(ProcessHubTemplate.class);
    }

    public ConfigurableApplicationContext context(ProcessHubTemplate hub) {
        return Objects.requireNonNull(this.byHub.get(hub));
    }

    /** Return a template for the database of the preset. */
    public JdbcTemplate jdbc() {
        return new JdbcTemplate(new DriverManagerDataSource(Objects.requireNonNull(this.presetDatabase)));
    }

    /** Start several members and wait until they see each other and have a quorum. */
    public List<ProcessHubTemplate> startAll(int count, Class<?> application, String... properties) {
        List<ProcessHubTemplate> hubs = IntStream.range(0, count)
            .mapToObj((i) -> startHub(application, properties))
            .toList();
        await().until(() -> hubs.stream().allMatch((hub) -> hub.members().size() == count && hub.quorum().held()));
        return hubs;
    }

    /** Terminate all members at the same time, without a graceful shutdown. */
    public void killAll() {
        List<Thread> kills = this.contexts.stream()
            .map((context) -> context.getBean("processHubHazelcastInstance", HazelcastInstance.class))
            .map((instance) -> Thread.ofPlatform().start(() -> instance.getLifecycleService().terminate()))
            .toList();
        await().until(() -> kills.stream().noneMatch(Thread::isAlive));
        close();
    }

    @Override
    public void close() {
        this.contexts.forEach(ConfigurableApplicationContext::close);
        this.contexts.clear();
    }

    /**
     * Defines a data source for the URL in {@code test.database}, if that property is
     * set.
     */
    public static class Database {

        @Bean
        @ConditionalOnProperty("test.database")
        DataSource database(@Value("${test.database}") String url) {
            HikariDataSource database = new HikariDataSource();
            database.setJdbcUrl(url);
            database.setMinimumIdle(0);
            return database;
        }

    }

    /**
     * Return a runner for a member that joins no cluster. It has the product's default
     * lease.
     */
    public static ApplicationContextRunner runner(String... properties) {
        return new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(ProcessHubAutoConfiguration.class))
            .withPropertyValues(new TestCluster().properties("processhub.cluster.join.mode=single"))
            .withPropertyValues(properties);
    }

    /**
     * Return a Hazelcast configuration as an application writes it, without the hub's
     * settings.
     */
    public static Config applicationConfig(Environment environment) {
        int port = environment.getRequiredProperty("processhub.cluster.port", Integer.class);
        Config config = new Config().setClusterName(environment.getRequiredProperty("processhub.cluster.name"))
            .setProperty("hazelcast.phone.home.enabled", "false")
            .setProperty("hazelcast.socket.bind.any", "false");
        config.getNetworkConfig().setPort(port).getInterfaces().setEnabled(true).addInterface("127.0.0.1");
        config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
        return config;
    }

    /** Wait for a result, at most for {@link #LONG}. */
    public static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().copy().orTimeout(LONG.toSeconds(), TimeUnit.SECONDS).join();
    }

    /** Return the health of an application's first hub. */
    public static Health health(ApplicationContext context) {
        CompositeHealthContributor hubs = context.getBean("processHubHealthContributor",
                CompositeHealthContributor.class);
        return Objects.requireNonNull(((HealthIndicator) hubs.iterator().next().contributor()).health());
    }

    /**
     * An application without beans of its own. A test passes its child types as further
     * sources.
     */
    @PlainApplication
    public static class Plain {

    }

    /** Declares the application's own Hazelcast configuration. */
    public static class OwnConfig {

        @Bean
        Config config(Environment environment) {
            return applicationConfig(environment);
        }

    }

    /** Start an application that the caller must close. */
    public static ConfigurableApplicationContext run(SpringApplicationBuilder application, String... properties) {
        return ConcurrentStartup.run(application.web(WebApplicationType.NONE),
                Stream.of(properties).map((property) -> "--" + property).toArray(String[]::new));
    }

}
