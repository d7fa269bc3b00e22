package io.processhub.internal.storage.connection;

import javax.sql.DataSource;

import io.processhub.internal.support.context.BackgroundScope;
import org.jspecify.annotations.Nullable;

/**
 * Extra database connections for children whose callers have exhausted a pool.
 * Thread-safe.
 */
public interface ConnectionReserve {

    /** Allow this many extra connections for each pool. Initially there are none. */
    void enable(int connections);

    /**
     * Let the current thread use the reserves of the pools that are now running, and
     * limit its connections within a {@link BackgroundScope}. Never throws.
     * @param used the data source that the thread is about to use, if that is known
     */
    void attach(@Nullable DataSource used);

}
