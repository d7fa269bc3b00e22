package io.processhub.support;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import javax.sql.DataSource;

import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * An empty database on the vendor's server that all tests of this JVM share. A test is
 * skipped with a message if the vendor's programs are not installed.
 */
public final class TestDatabase implements AutoCloseable {

    private static final Map<String, DatabaseServer> SERVERS = new ConcurrentHashMap<>();

    private static final AtomicInteger NUMBERS = new AtomicInteger();

    private final String name = "test_" + NUMBERS.incrementAndGet();

    private final DatabaseServer server;

    private TestDatabase(String vendor, Supplier<DatabaseServer> start) {
        this.server = SERVERS.computeIfAbsent(vendor, (_) -> {
            DatabaseServer started = start.get();
            Runtime.getRuntime().addShutdownHook(new Thread(started::close));
            return started;
        });
        this.server.jdbc().execute("create database " + this.name);
    }

    public static TestDatabase postgres() {
        return new TestDatabase("postgres", PostgresServer::startOrSkip);
    }

    public static TestDatabase mariaDb() {
        return new TestDatabase("mariadb", MariaDbServer::startOrSkip);
    }

    public static TestDatabase mySql() {
        return new TestDatabase("mysql", MySqlServer::startOrSkip);
    }

    /** Return the URL, to which {@code &name=value} can be appended. */
    public String url() {
        return this.server.url().replaceFirst("/\\w+\\?", "/" + this.name + "?").replace("&connectTimeout=2", "");
    }

    public DataSource database() {
        return new DriverManagerDataSource(url());
    }

    public JdbcTemplate jdbc() {
        return new JdbcTemplate(database());
    }

    /** End the database's sessions, which could otherwise hold locks, and drop it. */
    @Override
    public void close() {
        JdbcTemplate admin = this.server.jdbc();
        if (this.server instanceof PostgresServer) {
            admin.execute("drop database " + this.name + " with (force)");
            return;
        }
        for (long session : admin.queryForList("select id from information_schema.processlist where db = ?", Long.class,
                this.name)) {
            try {
                admin.execute("kill " + session);
            }
            catch (DataAccessException ex) {
                // The session has ended in the meantime.
            }
        }
        admin.execute("drop database " + this.name);
    }

}
