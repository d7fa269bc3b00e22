package io.processhub.starter;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.HubProcess;
import io.processhub.State;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.Transactional;

/**
 * An application with refreshed, plain, routed and lazy data sources, and a transaction
 * manager for each way of obtaining a connection.
 */
@EnableAutoConfiguration
@Import(HostApplication.Worker.class)
class HostApplication implements AutoCloseable {

    static final int POOL_SIZE = 3;

    static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    static final Map<String, Consumer<State<Long>>> TASKS = new ConcurrentHashMap<>();

    private final List<Runnable> cleanups = new ArrayList<>();

    private final String url;

    HostApplication(@Value("${test.database}") String url) {
        this.url = url;
    }

    @Bean
    @Primary
    @RefreshScope
    HikariDataSource refreshed() {
        return pool("refreshed");
    }

    @Bean
    HikariDataSource plain() {
        return pool("plain");
    }

    @Bean
    DataSource routed() {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return TENANT.get();
            }
        };
        HikariDataSource fallback = pool("fallback");
        HikariDataSource tenant = pool("tenant");
        tenant.setSchema("tenant");
        tenant.setCatalog("tenant");
        tenant.setIsolateInternalQueries(true);
        tenant.setConnectionInitSql("select 1");
        HikariDataSource foreign = pool("foreign");
        foreign.setJdbcUrl("jdbc:h2:mem:foreign;INIT=create table if not exists note (id varchar(40))");
        for (HikariDataSource pool : List.of(fallback, tenant, foreign)) {
            pool.setAutoCommit(false);
            this.cleanups.add(pool::close);
        }
        router.setDefaultTargetDataSource(fallback);
        router.setTargetDataSources(Map.of("tenant", tenant, "foreign", foreign));
        return router;
    }

    @Bean
    DataSource lazy(@Qualifier("routed") DataSource routed) {
        return new LazyConnectionDataSourceProxy(routed);
    }

    @Bean
    JdbcTransactionManager jdbc(@Qualifier("plain") DataSource plain) {
        return new JdbcTransactionManager(plain);
    }

    @Bean
    JdbcTransactionManager routedJdbc(@Qualifier("routed") DataSource routed) {
        return new JdbcTransactionManager(routed);
    }

    @Bean
    JdbcTransactionManager lazyJdbc(@Qualifier("lazy") DataSource lazy) {
        return new JdbcTransactionManager(lazy);
    }

    @Bean
    @Primary
    JpaTransactionManager jpa(DataSource refreshed) {
        return manager(refreshed, Map.of());
    }

    @Bean
    JpaTransactionManager releasingJpa(@Qualifier("plain") DataSource plain) {
        return manager(plain,
                Map.of("hibernate.connection.handling_mode", "DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION"));
    }

    @Bean
    JpaTransactionManager lazyJpa(@Qualifier("lazy") DataSource lazy) {
        return manager(lazy, Map.of());
    }

    @Bean
    JpaTransactionManager delayedJpa(@Qualifier("routed") DataSource routed) {
        return manager(routed, Map.of("hibernate.connection.provider_disables_autocommit", "true"));
    }

    private HikariDataSource pool(String name) {
        HikariDataSource pool = new HikariDataSource();
        pool.setPoolName(name);
        pool.setJdbcUrl(this.url);
        pool.setMaximumPoolSize(POOL_SIZE);
        return pool;
    }

    private JpaTransactionManager manager(DataSource database, Map<String, String> properties) {
        HibernateJpaVendorAdapter hibernate = new HibernateJpaVendorAdapter();
        if (this.url.startsWith("jdbc:mysql")) {
            hibernate.setDatabasePlatform("org.hibernate.dialect.MariaDBDialect");
        }
        LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(database);
        factory.setJpaVendorAdapter(hibernate);
        factory.setManagedTypes(PersistenceManagedTypes.of(Note.class.getName()));
        factory.setJpaPropertyMap(properties);
        factory.afterPropertiesSet();
        this.cleanups.add(factory::destroy);
        return new JpaTransactionManager(factory.getObject());
    }

    @Override
    public void close() {
        this.cleanups.reversed().forEach(Runnable::run);
    }

    @Entity(name = "note")
    static class Note {

        @Id
        String id = UUID.randomUUID().toString();

    }

    interface Work {

        void run(String task);

    }

    @HubProcess(value = "worker", idleTimeout = "10m")
    static class Worker implements Work {

        private final State<Long> state;

        Worker(State<Long> state) {
            this.state = state;
        }

        @Override
        public void run(String task) {
            TASKS.get(task).accept(this.state);
        }

        /** Makes Spring proxy this bean. */
        @Transactional
        void unused() {
        }

    }

}
