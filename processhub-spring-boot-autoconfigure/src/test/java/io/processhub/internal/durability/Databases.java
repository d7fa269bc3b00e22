package io.processhub.internal.durability;

import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.processhub.durability.DurableTables;
import io.processhub.internal.runtime.Arbiter;
import org.h2.jdbcx.JdbcConnectionPool;

/** Databases of H2. */
public final class Databases {

    private Databases() {
    }

    /** One in memory, for as long as the JVM lives. */
    public static DataSource inMemory() {
        return JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1", "sa", "");
    }

    /** Makes arbiters for members of a hub, which share a database in memory. */
    public static Supplier<Arbiter> arbiters(String hubId) {
        DataSource database = inMemory();
        DurableTables tables = new DurableTables(DurableTables.PREFIX);
        tables.createForArbiter(database);
        return () -> new JdbcArbiter(database, tables, hubId, Duration.ofSeconds(1));
    }

    /** One in a file. */
    public static JdbcConnectionPool inFile(Path directory) {
        return JdbcConnectionPool.create("jdbc:h2:file:" + directory.resolve("children"), "sa", "");
    }

}
