package io.processhub.internal.storage.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.Placement;
import io.processhub.RestartPolicy;
import io.processhub.internal.core.protocol.DurableRecords;
import io.processhub.internal.storage.jdbc.dialect.Columns;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Maps a registry record to a row of the child table. The arguments have their own
 * column, which holds the caller's JSON. The remaining options of the spec are stored as
 * JSON too, so that new options do not require new columns.
 *
 * @param hubId the ID of the hub
 */
public record ChildColumns(String hubId) {

    /**
     * The SQL condition for a row whose child has not been removed. Any row of the same
     * epoch may replace such a row, regardless of the versions. This is safe because the
     * two rows have the same content. It is necessary because version numbers start over
     * when a record is restored from the database.
     */
    private static final String REPLACEABLE = "removed_at = 0";

    private static final JsonMapper JSON = new JsonMapper();

    /**
     * The parts of a spec other than its key, type and arguments.
     *
     * @param revision the revision of the spec; absent if the child was never updated
     */
    private record Options(Set<String> tags, Map<String, String> metadata, @Nullable RestartPolicy restart,
            Duration shutdown, Placement placement, @Nullable Long revision) {
    }

    public static Columns of(String table) {
        return Columns.of(table, List.of("hub_id", "bucket", "child_key"),
                "hub_id varchar, bucket int, child_key varchar, child_type varchar, args clob, options clob,"
                        + " epoch bigint, version bigint, start_id bigint, removed_at bigint",
                REPLACEABLE);
    }

    /** Return the values of all columns, in column order. */
    public List<Object> values(int bucket, ChildRecord row) {
        ChildSpec spec = row.spec();
        String options = JSON.writeValueAsString(new Options(spec.tags(), spec.metadata(), spec.restart(),
                spec.shutdown(), spec.placement(), (row.revision() == 0) ? null : row.revision()));
        return List.of(this.hubId, bucket, row.key().value(), spec.type(),
                Sql.nullable((spec.args() == null) ? null : ((Json) spec.args()).text(), Types.VARCHAR),
                Sql.escapable(options), row.epoch(), row.version(), row.startId(), row.removedAt());
    }

    public static ChildRecord read(ResultSet row) throws SQLException {
        String args = row.getString("args");
        Options options = JSON.readValue(row.getString("options"), Options.class);
        ChildSpec spec = new ChildSpec(ChildKey.of(row.getString("child_key")), row.getString("child_type"),
                (args != null) ? new Json(args) : null, options.tags, options.metadata, options.restart,
                options.shutdown, options.placement);
        return DurableRecords.recovered(spec, row.getLong("epoch"), row.getLong("version"), row.getLong("start_id"),
                row.getLong("removed_at"), (options.revision != null) ? options.revision : 0);
    }

}
