package io.processhub.internal.storage.jdbc.session;

import javax.sql.DataSource;

import org.springframework.jdbc.datasource.DelegatingDataSource;

/** A pool that the hub shares with the application, and its name for error messages. */
public final class SharedPool extends DelegatingDataSource {

    private final String name;

    public SharedPool(DataSource pool, String name) {
        super(pool);
        this.name = name;
    }

    @Override
    public String toString() {
        return "the connection pool " + this.name + ", which the hub shares with the application";
    }

}
