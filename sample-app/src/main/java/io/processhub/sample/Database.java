package io.processhub.sample;

import java.io.IOException;
import java.nio.file.Path;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;

/**
 * Configures the database: {@code sample.database} if that is set, or else the
 * {@link LocalDatabase}. An application that always has a database gets these beans from
 * {@code spring-boot-starter-jdbc}.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnExpression("environment.containsProperty('sample.database') or '${processhub.durability.store:}'.equalsIgnoreCase('jdbc')")
@EnableTransactionManagement
class Database {

    /** How long a monitor waits for a connection before it skips storing a result. */
    private static final long CONNECTION_TIMEOUT_MILLIS = 5000;

    /** How long startup waits for another member that is about to serve the database. */
    private static final long STARTUP_TIMEOUT_MILLIS = 30_000;

    @Bean
    @ConditionalOnProperty("sample.database")
    FencedResults fencedResults(DataSource database) {
        return new FencedResults(database);
    }

    @Bean
    @ConditionalOnExpression("!environment.containsProperty('sample.database')")
    LocalDatabase localDatabase(Environment environment) throws IOException {
        return new LocalDatabase(Path.of(environment.getRequiredProperty("sample.directory")));
    }

    @Bean
    @Primary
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

    @Bean
    JdbcTransactionManager transactionManager(DataSource database) {
        return new JdbcTransactionManager(database);
    }

}
