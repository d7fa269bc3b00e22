package io.processhub.internal.storage.jdbc;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.SharedPool;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.runtime.NotStoredException;
import io.processhub.support.FrozenTime;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

@Tag("database")
class SqlExecutorTest {

    private static final Duration LIMIT = Duration.ofMillis(300);

    @Test
    void hangingDatabaseTimesOutOnceAndThenFailsFast() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            JdbcDataSource hanging = new JdbcDataSource();
            hanging.setUrl("jdbc:h2:tcp://127.0.0.1:" + silent.getLocalPort() + "/test");
            SqlExecutor executor = new SqlExecutor(hanging, LIMIT);
            int[] done = { 0 };
            for (int call = 0; call < 2; call++) {
                assertThatExceptionOfType(NotStoredException.class)
                    .isThrownBy(() -> executor.inTransaction((session) -> done[0]++))
                    .withMessageContaining("no connection within 300 ms from org.h2.jdbcx.JdbcDataSource");
            }
            assertThat(done[0]).isZero();
        }
    }

    /**
     * On PostgreSQL, querying the isolation level costs an extra statement per
     * transaction.
     */
    @Test
    void isolationLevelIsNotQueriedWhenDefaultIsSufficient() {
        List<String> invoked = new CopyOnWriteArrayList<>();
        DataSource database = new DelegatingDataSource(H2Databases.inMemory()) {

            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                return (Connection) Proxy.newProxyInstance(Connection.class.getClassLoader(),
                        new Class<?>[] { Connection.class }, (proxy, method, arguments) -> {
                            invoked.add(method.getName());
                            return method.invoke(connection, arguments);
                        });
            }

        };
        new SqlExecutor(database, Duration.ofSeconds(30))
            .inTransaction((session) -> session.update(new Sql("create table t (id int)")));
        assertThat(invoked).contains("commit").doesNotContain("getTransactionIsolation");
    }

    /** Each write that reaches a read-only server costs the pool a connection. */
    @Test
    void readOnlyDatabaseDoesNotEmptyASharedPool() {
        SqlExecutor executor = new SqlExecutor(new SharedPool(new DriverManagerDataSource(H2Databases.url()), "pool"),
                TestApplications.LONG);
        try (FrozenTime _ = new FrozenTime()) {
            assertThatExceptionOfType(NotStoredException.class).isThrownBy(() -> executor.execute((_) -> {
                throw new SQLException("read-only", "25006");
            }));
            boolean read = executor.execute((session) -> session.exists(new Sql("select 1")));
            assertThat(read).isTrue();
            Sql write = new Sql("create table if not exists t (id int)");
            assertThatExceptionOfType(NotStoredException.class)
                .isThrownBy(() -> executor.execute((session) -> session.update(write)))
                .withMessageContaining("read-only");
        }
    }

    @Test
    void newConnectionWaitsWhileAnotherMemberMigratesH2() throws SQLException {
        DataSource h2 = H2Databases.inMemory();
        try (Connection migrating = h2.getConnection(); Statement statement = migrating.createStatement()) {
            statement.execute("set exclusive 1");
            DataSource database = new DelegatingDataSource(h2) {

                @Override
                public Connection getConnection() throws SQLException {
                    try {
                        return super.getConnection();
                    }
                    finally {
                        statement.execute("set exclusive 0");
                    }
                }

            };
            assertThat(new SqlExecutor(database, Duration.ofSeconds(30)).execute(SqlSession::dialect).product())
                .isEqualTo("H2");
        }
    }

    @Test
    void timedOutTransactionIsRolledBackWhenItResumes() throws SQLException {
        String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000";
        JdbcConnectionPool one = JdbcConnectionPool.create(url, "sa", "");
        one.setMaxConnections(1);
        JdbcTemplate jdbc = new JdbcTemplate(one);
        jdbc.execute("create table t (id int primary key, n int)");
        jdbc.update("insert into t values (1, 0)");
        SqlExecutor executor = new SqlExecutor(one, LIMIT);
        JdbcDataSource other = new JdbcDataSource();
        other.setUrl(url);
        other.setUser("sa");
        try (Connection locking = other.getConnection()) {
            locking.setAutoCommit(false);
            locking.createStatement().execute("select * from t where id = 1 for update");
            assertThatExceptionOfType(NotStoredException.class).isThrownBy(() -> executor.inTransaction((session) -> {
                session.update(new Sql("insert into t values (2, 0)"));
                return session.update(new Sql("update t set n = 1 where id = 1"));
            }));
            locking.rollback();
        }
        // The pool's only connection becomes available when the timed-out transaction
        // ends.
        assertThat(jdbc.queryForList("select n from t", Integer.class)).containsExactly(0);
        await().ignoreExceptions()
            .untilAsserted(() -> executor
                .inTransaction((session) -> session.update(new Sql("update t set n = 2 where id = 1"))));
        assertThat(jdbc.queryForList("select n from t", Integer.class)).containsExactly(2);
    }

}
