package io.processhub.internal.storage.jdbc;

import java.sql.SQLException;
import java.time.Duration;

import io.processhub.internal.storage.jdbc.dialect.Dialect.Stamps;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.support.logging.EscapingLogger;
import org.slf4j.Logger;

/**
 * A row that proves for how long the database has not been restored. It stores the stamp
 * of the transaction that has written it, which no copy of the row can match. The row is
 * in the table of members, and belongs to no cluster.
 */
record RestoreWitness(String table) {

    private static final Logger log = EscapingLogger.of(RestoreWitness.class);

    private static final String KEY = " where cluster_name = '' and member_id = 'witness'";

    /**
     * Return the age of the row, or zero if there is no proof. A failed query, as for a
     * user who may not read the system catalogs, is no proof either.
     */
    Duration age(SqlSession session) {
        Stamps stamps = session.dialect().stamps();
        try {
            return (stamps == null) ? Duration.ZERO
                    : session
                        .query(new Sql("select " + session.dialect().millis() + " - seen_at from " + this.table + KEY
                                + " and certificates = " + stamps.ofRow()), (row) -> Duration.ofMillis(row.getLong(1)))
                        .stream()
                        .findFirst()
                        .orElse(Duration.ZERO);
        }
        catch (SQLException ex) {
            log.debug("Failed to read the proof that the database has not been restored; continuing without it.", ex);
            return Duration.ZERO;
        }
    }

    /** Return the age of the row, and write the row again if it proves nothing. */
    Duration ageOrRenew(SqlSession session) throws SQLException {
        Stamps stamps = session.dialect().stamps();
        Duration age = age(session);
        if (stamps != null && !age.isPositive()) {
            session.skipFlush();
            session.update(new Sql("insert into " + this.table
                    + " (cluster_name, member_id, address, node_id, call_only, certificates, seen_at)"
                    + " values ('', 'witness', '', '', true, " + stamps.current() + ", " + session.dialect().millis()
                    + ") on conflict (cluster_name, member_id)"
                    + " do update set certificates = excluded.certificates, seen_at = excluded.seen_at"));
        }
        return age;
    }

}
