package io.processhub.internal.store.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.internal.store.jdbc.session.HubConnectionPool;
import io.processhub.internal.store.jdbc.session.PrimaryServer;
import io.processhub.internal.store.jdbc.session.SqlExecutor;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class HubConnectionPoolTest {

    @Test
    void aFewCallsPassTheBackgroundWorkThatWaitsForAConnection() throws SQLException {
        DataSource driver = new DriverManagerDataSource(H2Databases.url());
        List<String> served = new CopyOnWriteArrayList<>();
        try (HubConnectionPool pool = new HubConnectionPool(driver, new PrimaryServer(), () -> driver,
                new HubConnectionPool.Settings(1, TestApplications.LONG, Duration.ofHours(1)))) {
            List<?> waiting = (List<?>) ReflectionTestUtils.getField(pool, "waiting");
            try (Connection _ = pool.getConnection()) {
                Stream.of("message", "a", "b", "c", "d", "e").forEach((name) -> {
                    SqlExecutor executor = name.equals("message")
                            ? SqlExecutor.forBackground(pool, TestApplications.LONG)
                            : new SqlExecutor(pool, TestApplications.LONG);
                    int before = waiting.size();
                    Thread.startVirtualThread(() -> executor.execute((_) -> served.add(name)));
                    await().until(() -> waiting.size() > before);
                });
            }

            await().untilAsserted(() -> assertThat(served).containsExactly("a", "b", "c", "d", "message", "e"));
        }
    }

}
