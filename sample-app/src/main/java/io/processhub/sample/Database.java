package io.processhub.sample;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Configures the result database if {@code sample.database} is set. Monitors share a
 * connection pool, because opening a connection for each result would overload the
 * database.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty("sample.database")
class Database {

    /** How long a monitor waits for a connection before it skips storing a result. */
    private static final long CONNECTION_TIMEOUT_MILLIS = 5000;

    @Bean
    DataSource resultDatabase(SampleProperties properties) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(properties.database());
        pool.setConnectionTimeout(CONNECTION_TIMEOUT_MILLIS);
        return pool;
    }

    @Bean
    FencedResults fencedResults(DataSource database) {
        return new FencedResults(database);
    }

}
