package io.processhub.support;

import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.processhub.internal.cluster.arbiter.Arbiter;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.JdbcArbiter;
import io.processhub.internal.storage.jdbc.session.PrimaryServer;
import org.h2.jdbcx.JdbcConnectionPool;

/** Creates H2 databases for tests. */
public final class H2Databases {

    private H2Databases() {
    }

    /** Return the URL of a new in-memory database that lasts until the JVM exits. */
    public static String url() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    public static DataSource inMemory() {
        return JdbcConnectionPool.create(url(), "sa", "");
    }

    /**
     * Return a factory for the arbiters of a hub's members, which share one in-memory
     * database.
     */
    public static Supplier<Arbiter> arbiters(String hubId) {
        DataSource database = inMemory();
        DurableTables tables = new DurableTables(DurableTables.PREFIX);
        tables.create(database);
        return () -> new JdbcArbiter(database, PrimaryServer.of(database), tables, hubId, Duration.ofSeconds(1), false);
    }

    /** Create a file-based database in the given directory. */
    public static JdbcConnectionPool inFile(Path directory) {
        return JdbcConnectionPool.create("jdbc:h2:file:" + directory.resolve("children"), "sa", "");
    }

}
