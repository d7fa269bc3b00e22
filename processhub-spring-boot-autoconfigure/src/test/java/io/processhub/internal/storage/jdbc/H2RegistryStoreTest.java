package io.processhub.internal.storage.jdbc;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;

import javax.sql.DataSource;

import io.processhub.ChildRecord;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.processhub.internal.storage.jdbc.JdbcRegistryContract.row;
import static org.assertj.core.api.Assertions.assertThat;

@Tag("database")
class H2RegistryStoreTest {

    private static final DurableTables TABLES = new DurableTables(DurableTables.PREFIX);

    @Nested
    class InMemory extends JdbcRegistryContract {

        @Override
        DataSource database() {
            return H2Databases.inMemory();
        }

    }

    @Test
    void recordsSurviveReopeningDatabase(@TempDir Path directory) {
        ChildRecord row = row("a", 1, 1, 1, 0);
        JdbcConnectionPool first = H2Databases.inFile(directory);
        TABLES.create(first);
        new JdbcRegistryStore(first, TABLES, "hub", Set.of(), TestApplications.LONG).save(7, List.of(row), List.of());
        first.dispose();
        JdbcConnectionPool second = H2Databases.inFile(directory);
        TABLES.create(second);
        assertThat(new JdbcRegistryStore(second, TABLES, "hub", Set.of(), TestApplications.LONG).load(7))
            .extracting(ChildRecord::spec)
            .containsExactly(row.spec());
        second.dispose();
    }

}
