package io.processhub.support;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.hazelcast.core.HazelcastInstance;
import com.zaxxer.hikari.HikariDataSource;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.test.ConcurrentStartup;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

import static org.awaitility.Awaitility.await;

/** Runs Spring Boot applications in this JVM as the members of an isolated cluster. */
public final class TestApplications implements AutoCloseable {

    /**
     * The timeout for everything that a test expects to happen, and the default of
     * {@code await()}. It only ends a failing test, so it allows for a very busy machine.
     */
    public static final Duration LONG = Duration.ofSeconds(Long.getLong("processhub.tests.timeout", 120));

    public final TestCluster cluster = new TestCluster();

    private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();

    public ConfigurableApplicationContext start(Class<?> application, String... properties) {
        ConfigurableApplicationContext context = run(new SpringApplicationBuilder(application),
                this.cluster.properties(properties));
        this.contexts.add(context);
        return context;
    }

    /** Start several members and wait until they see each other and have a quorum. */
    public List<ProcessHubTemplate> startAll(int count, Class<?> application, String... properties) {
        List<ProcessHubTemplate> hubs = IntStream.range(0, count)
            .mapToObj((i) -> start(application, properties).getBean(ProcessHubTemplate.class))
            .toList();
        await().atMost(LONG)
            .until(() -> hubs.stream().allMatch((hub) -> hub.members().size() == count && hub.quorum().held()));
        return hubs;
    }

    /** Terminate all members at the same time, without a graceful shutdown. */
    public void killAll() {
        List<Thread> kills = this.contexts.stream()
            .map((context) -> context.getBean("processHubHazelcastInstance", HazelcastInstance.class))
            .map((instance) -> Thread.ofPlatform().start(() -> instance.getLifecycleService().terminate()))
            .toList();
        await().atMost(LONG).until(() -> kills.stream().noneMatch(Thread::isAlive));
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

    /** Start an application that the caller must close. */
    public static ConfigurableApplicationContext run(SpringApplicationBuilder application, String... properties) {
        return ConcurrentStartup.run(application.web(WebApplicationType.NONE),
                Stream.of(properties).map((property) -> "--" + property).toArray(String[]::new));
    }

}
