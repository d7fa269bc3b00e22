package io.processhub.sample;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;

/**
 * Lets the sample run without {@code spring.datasource.url}: on {@code sample.database}
 * if that is set, or else on the {@link LocalDatabase}. An application that always has
 * that URL needs no such class.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnExpression("environment.containsProperty('sample.database') or '${processhub.durability.store:}'.equalsIgnoreCase('jdbc')")

class Database {

    /** How long a monitor waits for a connection before it skips storing a result. */
    private static final long CONNECTION_TIMEOUT_MILLIS = 5000;

    /** How long startup waits for another member that is about to serve the database. */
    private static final long STARTUP_TIMEOUT_MILLIS = 30_000;

    private static final String NO_URL = "!environment.containsProperty('spring.datasource.url')";

    /**
     * Cluster through the database if there is a URL. Otherwise, store in the local one,
     * unless members may be on other machines.
     */
    static void addDefaults(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        Map<String, Object> defaults = new HashMap<>();
        if (environment.containsProperty("spring.datasource.url")) {
            defaults.put("processhub.preset", "database");
            defaults.put("processhub.durability.store", "jdbc");
        }
        else {
            // Spring Boot would give each member its own in-memory database.
            defaults.put("spring.autoconfigure.exclude", DataSourceAutoConfiguration.class.getName());
            if (!environment.containsProperty("sample.database")
                    && "auto".equals(environment.getProperty("processhub.cluster.join.mode", "auto"))
                    && "127.0.0.1".equals(environment.getProperty("server.address"))) {
                defaults.put("processhub.durability.store", "jdbc");
            }
            else if (!environment.containsProperty("processhub.preset")) {
                defaults.put("processhub.durability.store", "none");
            }
        }
        environment.getPropertySources().addLast(new MapPropertySource("sample database", defaults));
    }

    @Bean
    @ConditionalOnProperty("sample.database")
    FencedResults fencedResults(DataSource database) {
        return new FencedResults(database);
    }

    @Bean
    @ConditionalOnExpression(NO_URL + " and !environment.containsProperty('sample.database')")
    LocalDatabase localDatabase(Environment environment) throws IOException {
        return new LocalDatabase(Path.of(environment.getRequiredProperty("sample.directory")));
    }

    @Bean
    @Primary
    @ConditionalOnExpression(NO_URL)
    DataSource connectionPool(SampleProperties properties, @Nullable LocalDatabase local) {
        HikariDataSource pool = new HikariDataSource();
        pool.setConnectionTimeout(CONNECTION_TIMEOUT_MILLIS);
        if (local != null) {
            pool.setDataSource(local);
            pool.setInitializationFailTimeout(STARTUP_TIMEOUT_MILLIS);
        }
        else {
            pool.setJdbcUrl(properties.database());
        }
        return pool;
    }

}
