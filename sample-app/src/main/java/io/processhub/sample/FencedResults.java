package io.processhub.sample;

import java.time.ZoneOffset;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Stores the latest result of each monitor in a database that all members share.
 * <p>
 * Writes are fenced: once a monitor has written with a newer epoch, writes with an older
 * epoch are rejected, even if the old instance does not know yet that it has been
 * replaced. This class is thread-safe.
 */
final class FencedResults {

    private static final String TABLE = """
            create table if not exists monitor_result (
              child varchar(512) primary key, epoch bigint not null,
              called_at timestamp with time zone, status int, millis bigint, error varchar(2000))""";

    private static final String UPDATE = """
            update monitor_result
               set called_at = :time, status = :status, millis = :millis, error = :error, epoch = :epoch
             where child = :child and epoch <= :epoch""";

    private static final String INSERT = """
            insert into monitor_result (child, epoch, called_at, status, millis, error)
            values (:child, :epoch, :time, :status, :millis, :error)""";

    private static final int MAX_ERROR_LENGTH = 2000;

    private final JdbcClient jdbc;

    FencedResults(DataSource database) {
        this.jdbc = JdbcClient.create(database);
        try {
            this.jdbc.sql(TABLE).update();
        }
        catch (DuplicateKeyException ex) {
            // Another member created the table at the same time, which makes PostgreSQL
            // fail despite "if not exists". Retry now that the table exists.
            this.jdbc.sql(TABLE).update();
        }
    }

    /**
     * Store a monitor's result.
     * @param epoch the epoch of the claim under which the monitor runs
     * @return {@code false} if the write was rejected because the row has a newer epoch
     */
    boolean store(ChildKey monitor, long epoch, CallResult result) {
        return write(UPDATE, monitor, epoch, result) || insert(monitor, epoch, result)
                || write(UPDATE, monitor, epoch, result);
    }

    /** Insert the row, or return {@code false} if another writer has already done so. */
    private boolean insert(ChildKey monitor, long epoch, CallResult result) {
        try {
            return write(INSERT, monitor, epoch, result);
        }
        catch (DuplicateKeyException ex) {
            return false;
        }
    }

    private boolean write(String statement, ChildKey monitor, long epoch, CallResult result) {
        return this.jdbc.sql(statement)
            .param("child", monitor.value())
            .param("epoch", epoch)
            .param("time", result.time().atOffset(ZoneOffset.UTC))
            .param("status", result.status())
            .param("millis", result.millis())
            .param("error", shortened(result.error()))
            .update() == 1;
    }

    private static @Nullable String shortened(@Nullable String error) {
        return (error != null && error.length() > MAX_ERROR_LENGTH) ? error.substring(0, MAX_ERROR_LENGTH) : error;
    }

}
