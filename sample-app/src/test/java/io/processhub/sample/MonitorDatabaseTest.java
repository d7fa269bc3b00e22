package io.processhub.sample;

import java.io.IOException;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.context.TestPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests storing the monitors' latest results in a database. */
@Tag("project")
@TestPropertySource(properties = { "sample.database=jdbc:h2:mem:monitors;DB_CLOSE_DELAY=-1",
        "spring.application.name=monitor-database-test" })
@Tag("extended")
class MonitorDatabaseTest extends OneMemberTest {

    MonitorDatabaseTest() throws IOException {
    }

    @Test
    void lastResultIsStoredUnderTheEpochOfItsMonitor(@Autowired DataSource database) {
        this.api.postJson(json("a", "100ms"));
        JdbcClient jdbc = JdbcClient.create(database);
        await().until(() -> jdbc.sql("select status from monitor_result where child = 'a'")
            .query(Integer.class)
            .optional()
            .isPresent());
        assertThat(jdbc.sql("select epoch from monitor_result where child = 'a'").query(Long.class).single())
            .isEqualTo(this.api.monitors().findFirst().orElseThrow().path("epoch").asLong());
    }

    @Test
    void monitorsContinueWhileDatabaseWritesFail(@Autowired DataSource database) {
        this.api.postJson(json("b", "100ms"));
        JdbcClient jdbc = JdbcClient.create(database);
        await().until(() -> calls("b") > 0);
        jdbc.sql("alter table monitor_result rename to elsewhere").update();
        try {
            long before = calls("b");
            await().until(() -> calls("b") > before + 3);
        }
        finally {
            jdbc.sql("alter table elsewhere rename to monitor_result").update();
        }
        assertThat(this.api.monitors().findFirst().orElseThrow().path("incarnation").asInt()).isEqualTo(1);
    }

    private long calls(String monitor) {
        return this.api.get("/monitors/" + monitor).body().path("calls").asLong();
    }

    @Test
    void manyResultsShareAFewConnections(@Autowired DataSource database) {
        JdbcClient jdbc = JdbcClient.create(database);
        assertThat(IntStream.range(0, 50)
            .mapToObj((result) -> jdbc.sql("select session_id()").query(Integer.class).single())
            .distinct()).hasSizeLessThanOrEqualTo(10);
    }

}
