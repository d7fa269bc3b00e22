package io.processhub.internal.storage.jdbc;

import java.time.Duration;
import java.util.List;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.internal.storage.jdbc.dialect.Dialect;
import io.processhub.internal.storage.jdbc.dialect.Dialects;
import io.processhub.internal.storage.jdbc.dialect.SqlFailure;
import io.processhub.internal.storage.jdbc.dialect.UnsupportedDatabaseException;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.runtime.NotStoredException;
import org.slf4j.Logger;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.jdbc.support.MetaDataAccessException;
import org.springframework.util.StringUtils;

/** Inspects existing tables without blocking writes, and reports how to repair them. */
public final class SchemaCheck {

    private static final Logger log = EscapingLogger.of(SchemaCheck.class);

    private SchemaCheck() {
    }

    /**
     * Detect the dialect of a database.
     * @throws UnsupportedDatabaseException if the database is not supported
     * @throws IllegalStateException if the database cannot be reached
     */
    public static Dialect dialectOf(DataSource database) {
        try {
            String product = JdbcUtils.extractDatabaseMetaData(database, (about) -> about.getDatabaseProductName());
            return Dialects.find(product)
                .orElseThrow(() -> new UnsupportedDatabaseException(product, Dialects.supported()));
        }
        catch (MetaDataAccessException ex) {
            throw new IllegalStateException(ex.getMessage(), ex);
        }
    }

    /**
     * Return advice on the schema in which an unusable table was found, to precede other
     * advice. The search path can lead to the tables of another application.
     * @return sentences that end with a space, or an empty text if the schema is
     * configured or unknown
     */
    public static String adviseOnSchema(DataSource database, String table) {
        try {
            List<String> schemas = table.contains(".") ? List.of() : new SqlExecutor(database, Duration.ofSeconds(10))
                .execute((session) -> session.query(session.dialect().schemaOf(table), (row) -> row.getString(1)));
            return schemas.isEmpty() ? ""
                    : "The name " + table + " resolves to the schema " + schemas.getFirst()
                            + ". If that belongs to another application, select your own schema with"
                            + " processhub.durability.table-prefix, as in myschema.PROCESSHUB_. ";
        }
        catch (RuntimeException ex) {
            log.debug("Failed to find the schema of the table {}", table, ex);
            return "";
        }
    }

    /** Log an error if a table treats different IDs as equal. */
    public static void reportCollation(DataSource database, String table) {
        dialectOf(database).reportCollation(new JdbcTemplate(database), table);
    }

    /**
     * Return the key of a row that a query has returned.
     * @throws NotStoredException if the row belongs to a child that was not requested
     */
    public static ChildKey requireRequested(String stored, List<ChildKey> requested) {
        ChildKey key = ChildKey.of(stored);
        if (!requested.contains(key)) {
            throw new NotStoredException(
                    "The database returned the row of another child, because " + SqlFailure.COLLISION);
        }
        return key;
    }

    /** Log a warning if the entity table has no index for finding due alarms. */
    public static void reportAlarmIndex(DataSource database, String table) {
        if (dialectOf(database).findAlarmIndexes(new JdbcTemplate(database), table).isEmpty()) {
            log.warn(
                    "The table {} has no index on alarm_at, so each poll for due alarms reads all entities."
                            + " Create it with: {} {}_ALARM on {} (hub_id, alarm_at);",
                    table, dialectOf(database).createIndex(), StringUtils.unqualify(table), table);
        }
    }

}
