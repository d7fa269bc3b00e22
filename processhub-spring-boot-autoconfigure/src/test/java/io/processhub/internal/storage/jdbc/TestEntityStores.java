package io.processhub.internal.storage.jdbc;

import java.time.Duration;

import javax.sql.DataSource;

import io.processhub.internal.storage.jdbc.dialect.EntityTable;
import io.processhub.internal.storage.jdbc.dialect.RowAddresses;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;

/** Creates entity stores that belong to no {@link JdbcTransactionalStore}. */
public final class TestEntityStores {

    private TestEntityStores() {
    }

    public static JdbcEntityStore of(DataSource database, DurableTables tables, String hubId, Duration timeout) {
        return new JdbcEntityStore(new SqlExecutor(database, timeout),
                new EntityTable(tables.entityTable(), hubId, new RowAddresses(() -> false)));
    }

}
