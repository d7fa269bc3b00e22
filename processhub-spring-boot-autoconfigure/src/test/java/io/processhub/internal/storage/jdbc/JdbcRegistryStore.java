package io.processhub.internal.storage.jdbc;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.store.WriteMonitor;
import io.processhub.internal.support.time.Time;
import io.processhub.runtime.RegistryStore;

/**
 * A {@link JdbcChildTable} that offers only the methods of {@link RegistryStore}, as an
 * application's own store does.
 */
public final class JdbcRegistryStore implements RegistryStore {

    private final RegistryStore table;

    /**
     * Create a store for one hub. The constructor does not access the database.
     * @param database the database to use
     * @param tables the table names
     * @param hubId the ID of the hub
     * @param retainedKeys the children whose rows are retained after they have stopped;
     * these are the configured children, which would otherwise be started again
     * @param limit the transaction timeout
     */
    public JdbcRegistryStore(DataSource database, DurableTables tables, String hubId, Set<ChildKey> retainedKeys,
            Duration limit) {
        this.table = new JdbcChildTable(new SqlExecutor(database, limit), tables.children(), hubId, retainedKeys,
                new WriteMonitor(Time::nanos));
    }

    @Override
    public List<ChildRecord> load(int bucket) {
        return this.table.load(bucket);
    }

    @Override
    public void save(int bucket, List<ChildRecord> written, List<ChildRecord> forgotten) {
        this.table.save(bucket, written, forgotten);
    }

    @Override
    public Set<ChildKey> stopped(Collection<ChildKey> keys) {
        return this.table.stopped(keys);
    }

}
