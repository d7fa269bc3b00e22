package io.processhub.generated;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.generated.Plan.Driver;
import io.processhub.generated.Plan.Setting;
import io.processhub.support.AuroraCluster;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.PostgresServer;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;

/** The database and role of one run, on a server that the runs share. */
final class Database implements AutoCloseable {

    private static final AtomicInteger count = new AtomicInteger();

    private final String name = "run" + count.incrementAndGet();

    private final AtomicReference<PostgresServer> primary;

    private final HikariDataSource pool = new HikariDataSource();

    private final List<AutoCloseable> resources = new ArrayList<>(List.of(this.pool));

    private final Plan plan;

    private @Nullable PostgresServer standby;

    private @Nullable DatabaseEndpoint endpoint;

    /** Only the members connect through this, so that the audit stays fast. */
    private @Nullable DatabaseEndpoint slowEndpoint;

    private @Nullable AuroraCluster aurora;

    Database(AtomicReference<PostgresServer> primary, Plan plan) throws IOException {
        this.primary = primary;
        this.plan = plan;
        administer("create role " + this.name + " login");
        administer("create database " + this.name + " owner " + this.name);
        if (plan.has(Setting.ROLE_IDLE_TIMEOUT)) {
            administer("alter role " + this.name + " set idle_in_transaction_session_timeout = '30s'");
        }
        if (plan.has(Event.SWITCHOVER) || plan.has(Driver.AWS_WRAPPER)) {
            this.endpoint = new DatabaseEndpoint(primary.get().url());
            this.resources.add(this.endpoint);
        }
        if (plan.delay(Delay.Of.DATABASE).isPositive()) {
            this.slowEndpoint = new DatabaseEndpoint(url());
            this.resources.add(this.slowEndpoint);
        }
        this.pool.setJdbcUrl(url());
        this.pool.setMaximumPoolSize(1);
        this.pool.setConnectionTimeout(1000);
        jdbc().execute("create table effects (work text); create schema hub");
        if (plan.has(Setting.SYNCHRONOUS_STANDBY) || plan.has(Event.SWITCHOVER)) {
            this.standby = primary.get().startReplica(plan.has(Setting.SYNCHRONOUS_STANDBY));
        }
        if (plan.has(Driver.AWS_WRAPPER)) {
            this.aurora = new AuroraCluster(this.endpoint,
                    primary.get().url().replace("/postgres?", "/" + this.name + "?"),
                    (this.standby != null) ? this.standby.url() : null);
            this.resources.add(this.aurora);
        }
    }

    private void administer(String sql) {
        this.primary.get().jdbc().execute(sql);
    }

    String membersUrl() {
        String url = (this.slowEndpoint != null) ? this.slowEndpoint.url() : url();
        return (this.aurora != null) ? this.aurora.wrap(url) : url;
    }

    void delayResponses(Duration delay) {
        if (this.slowEndpoint != null) {
            this.slowEndpoint.delayResponses(delay);
        }
    }

    /** Return how many connections the members have closed, if the database is slow. */
    int closedConnections() {
        return (this.slowEndpoint == null) ? 0 : this.slowEndpoint.connections() - this.primary.get()
            .jdbc()
            .queryForObject("select count(*) - 1 from pg_stat_activity where usename = ?", Integer.class, this.name);
    }

    private String url() {
        return ((this.endpoint != null) ? this.endpoint.url() : this.primary.get().url())
            .replace("/postgres?user=test", "/" + this.name + "?user=" + this.name)
            .replace("&connectTimeout=2", "") + (this.plan.has(Setting.SOCKET_TIMEOUT) ? "&socketTimeout=60" : "");
    }

    String tablePrefix() {
        return this.plan.has(Setting.OWN_SCHEMA) ? "hub.PROCESSHUB_" : "PROCESSHUB_";
    }

    JdbcTemplate jdbc() {
        return new JdbcTemplate(this.pool);
    }

    /** Return the rows of the hub's tables, for the analysis of a failure. */
    List<String> dump() {
        return Stream.of("CHILD", "ENTITY", "MESSAGE")
            .flatMap((table) -> jdbc().queryForList("select t::text from " + tablePrefix() + table + " t", String.class)
                .stream()
                .map((row) -> table + " " + row))
            .toList();
    }

    /** Hold a snapshot until the run ends, as a backup does. */
    void holdSnapshot() throws SQLException {
        Connection connection = DriverManager.getConnection(url());
        this.resources.add(connection);
        connection.createStatement()
            .execute("set idle_in_transaction_session_timeout = 0;"
                    + " begin isolation level repeatable read; select count(*) from effects");
    }

    void terminateSessions() {
        administer("select pg_terminate_backend(pid) from pg_stat_activity where usename = '" + this.name + "'");
    }

    void crash(Duration outage) throws InterruptedException {
        this.primary.get().kill();
        Thread.sleep(outage);
        this.primary.get().restart();
    }

    /** Promote the standby without losing a commit. It also serves the later runs. */
    void switchOver() {
        try (PostgresServer old = this.primary.get()) {
            this.standby.awaitStreaming();
            old.shutDown();
            this.standby.promote();
            this.primary.set(this.standby);
            this.endpoint.switchTo(this.standby.url());
            this.standby = null;
        }
    }

    @Override
    public void close() throws IOException {
        for (AutoCloseable resource : this.resources) {
            try {
                resource.close();
            }
            catch (Exception ex) {
                throw new IOException(ex);
            }
        }
        administer("alter system reset synchronous_standby_names");
        administer("select pg_reload_conf()");
        if (this.standby != null) {
            this.standby.close();
        }
        administer("drop database " + this.name + " with (force)");
    }

}
