package io.processhub.internal.storage.jdbc.reserve;

import java.sql.Connection;
import java.sql.SQLTransientConnectionException;
import java.util.Collections;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Also detects a version of HikariCP whose private fields have changed. */
@Tag("database")
@Tag("variation")
class HikariReservesTest {

    @AutoClose("destroy")
    private final HikariReserves reserves = new HikariReserves();

    @AutoClose
    private final HikariDataSource pool = new HikariDataSource();

    @AutoClose
    private final ExecutorService child = Executors.newSingleThreadExecutor();

    @BeforeEach
    void configure() {
        this.pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
        this.pool.setMaximumPoolSize(1);
        this.pool.setConnectionTimeout(500);
        this.reserves.enable(1);
    }

    @Test
    void onlyAttachedThreadsUseTheReserveAndItIsLimited() throws Exception {
        this.reserves.postProcessAfterInitialization(this.pool, "pool");
        try (Connection _ = this.pool.getConnection()) {
            this.child.execute(() -> this.reserves.attach(null));
            try (Connection _ = borrowInChild()) {
                assertThatExceptionOfType(ExecutionException.class).isThrownBy(() -> borrowInChild(500))
                    .withCauseInstanceOf(SQLTransientConnectionException.class)
                    .withMessageContaining("processhub.durability.connections");
            }
            assertThatExceptionOfType(SQLTransientConnectionException.class).isThrownBy(this.pool::getConnection);
            borrowInChild().close();
        }
        try (Connection _ = borrowInChild()) {
            assertThat(this.pool.getHikariPoolMXBean().getActiveConnections()).isOne();
            assertThat(this.pool.getHikariPoolMXBean().getTotalConnections()).isOne();
        }
    }

    @Test
    void reserveConnectionThatThePoolDiscardsIsClosed() throws Exception {
        this.reserves.postProcessAfterInitialization(this.pool, "pool");
        try (Connection _ = this.pool.getConnection()) {
            this.child.execute(() -> this.reserves.attach(null));
            Connection borrowed = borrowInChild();
            Connection physical = borrowed.unwrap(Connection.class);
            this.child.execute(() -> this.pool.evictConnection(borrowed));
            await().until(physical::isClosed);
        }
    }

    @Test
    void poolOfACustomRouterIsFoundAndItsReserveClosesAfterIt() throws Exception {
        DataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return "unused";
            }

            @Override
            protected DataSource determineTargetDataSource() {
                return HikariReservesTest.this.pool;
            }
        };
        try (Connection _ = router.getConnection()) {
            this.child.execute(() -> this.reserves.attach(router));
            borrowInChild().close();
        }
        this.pool.close();
        this.reserves.attach(null);
        JdbcTemplate direct = new JdbcTemplate(new DriverManagerDataSource(this.pool.getJdbcUrl()));
        await().until(() -> direct.queryForList("select 1 from information_schema.sessions").size() == 1);
    }

    @Test
    void childrenThatQueueDuringAnOutageFailWithinTheTimeoutOfThePool() throws Exception {
        this.pool.setJdbcUrl(this.pool.getJdbcUrl() + ";IFEXISTS=TRUE");
        this.pool.setInitializationFailTimeout(-1);
        this.pool.setMaximumPoolSize(100);
        assertThatExceptionOfType(SQLTransientConnectionException.class).isThrownBy(this.pool::getConnection);
        try (ExecutorService children = Executors.newVirtualThreadPerTaskExecutor()) {
            Callable<Connection> borrow = () -> {
                this.reserves.attach(this.pool);
                return this.pool.getConnection();
            };
            this.reserves.postProcessAfterInitialization(this.pool, "pool");
            // Timing out one after another would take far longer than the test waits.
            assertThat(children.invokeAll(Collections.nCopies(1500, borrow), TestApplications.LONG.toSeconds(),
                    TimeUnit.SECONDS))
                .allSatisfy((result) -> assertThat(result.state()).isEqualTo(Future.State.FAILED));
        }
    }

    private Connection borrowInChild() throws Exception {
        return borrowInChild(3000);
    }

    private Connection borrowInChild(long timeout) throws Exception {
        this.pool.setConnectionTimeout(timeout);
        return this.child.submit(() -> this.pool.getConnection()).get();
    }

}
