package io.processhub.support;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.test.FreePorts;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Applications in this JVM that use the database preset. Each has its own port range, so
 * they can find each other only through the database.
 */
public final class PresetCluster implements AutoCloseable {

    private final String url;

    private final List<String> common;

    private final Map<ProcessHubTemplate, ConfigurableApplicationContext> contexts = new ConcurrentHashMap<>();

    public PresetCluster(String url, String... common) {
        this.url = url;
        this.common = List.of(common);
    }

    public static String inMemory() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    public ProcessHubTemplate start(Class<?> application, String... properties) {
        ConfigurableApplicationContext context = TestApplications.run(new SpringApplicationBuilder(application)
            .properties("spring.main.banner-mode=off", "logging.level.io.processhub=info",
                    "spring.application.name=" + application.getSimpleName(), "test.database=" + this.url,
                    "processhub.preset=database", "processhub.cluster.bind-address=127.0.0.1",
                    "processhub.cluster.port=" + FreePorts.first(1))
            .properties(this.common.toArray(String[]::new)), properties);
        this.contexts.put(context.getBean(ProcessHubTemplate.class), context);
        return context.getBean(ProcessHubTemplate.class);
    }

    public ConfigurableApplicationContext context(ProcessHubTemplate hub) {
        return Objects.requireNonNull(this.contexts.get(hub));
    }

    public JdbcTemplate jdbc() {
        return new JdbcTemplate(new DriverManagerDataSource(this.url));
    }

    @Override
    public void close() {
        this.contexts.values().forEach(ConfigurableApplicationContext::close);
    }

    public interface CounterApi {

        int add(int amount);

    }

    abstract static class Counter implements CounterApi {

        private final State<Integer> count;

        Counter(State<Integer> count) {
            this.count = count;
        }

        @Override
        public int add(int amount) {
            int sum = this.count.orElse(0) + amount;
            this.count.set(sum);
            return sum;
        }

    }

    @HubProcess(value = "counter", idleTimeout = "10m")
    static class CounterEntity extends Counter {

        CounterEntity(State<Integer> count) {
            super(count);
        }

    }

    @HubProcess("meter")
    static class CounterChild extends Counter {

        CounterChild(State<Integer> count) {
            super(count);
        }

    }

    @PlainApplication
    @ImportAutoConfiguration(SslAutoConfiguration.class)
    @Import({ CounterEntity.class, CounterChild.class, TestApplications.Database.class })
    public static class Worker {

    }

    /** An application without child types. */
    @PlainApplication
    @Import(TestApplications.Database.class)
    public static class Web {

    }

}
