package io.processhub.sample;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.GZIPInputStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The file of the sample's database survives a kill and an upgrade. */
@Tag("database")
class LocalDatabaseTest {

    private static final String FILE = "monitors.mv.db";

    private static final int ROWS = 50;

    private static final Duration BETWEEN_WRITES = Duration.ofMillis(20);

    @TempDir
    private Path directory;

    /**
     * H2 reuses the space of old versions after 45 seconds. A copy of the open file is
     * what a kill at that moment leaves, so one run tries a hundred kills.
     */
    @Test
    @Tag("long")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void killAfterTwoMinutesOfWritesLosesNoCommit(@TempDir Path copies) throws Exception {
        try (LocalDatabase database = new LocalDatabase(this.directory);
                Connection connection = database.getConnection()) {
            JdbcClient sql = client(connection);
            sql.sql("create table results (id int primary key, version int, content varchar)").update();
            int version = 0;
            for (Instant end = Instant.now().plus(Duration.ofMinutes(2)); Instant.now().isBefore(end);) {
                write(sql, ++version);
            }
            List<Integer> lost = new ArrayList<>();
            for (int kill = 0; kill < 100; kill++) {
                write(sql, ++version);
                Files.copy(this.directory.resolve(FILE), copies.resolve(FILE), StandardCopyOption.REPLACE_EXISTING);
                if (latestVersion(copies) != version) {
                    lost.add(version);
                }
            }
            assertThat(lost).as("commits that the file lacked").isEmpty();
        }
    }

    @Test
    @Tag("upgrades")
    void opensAFileThatWasLeftByAKillUnderANewerH2() throws Exception {
        try (InputStream file = new GZIPInputStream(
                new ClassPathResource("killed-h2-2.5.252.mv.db.gz").getInputStream())) {
            Files.copy(file, this.directory.resolve(FILE));
        }
        try (LocalDatabase database = new LocalDatabase(this.directory);
                Connection connection = database.getConnection()) {
            JdbcClient sql = client(connection);
            sql.sql("insert into monitors values ('c')").update();
            assertThat(sql.sql("select id from monitors order by id").query(String.class).list()).containsExactly("a",
                    "c");
        }
    }

    private static void write(JdbcClient sql, int version) {
        LockSupport.parkNanos(BETWEEN_WRITES.toNanos());
        sql.sql("merge into results values (?, ?, ?)")
            .params(version % ROWS, version, "x".repeat(version * 37 % 2000))
            .update();
    }

    private static int latestVersion(Path directory) throws Exception {
        try (Connection connection = DriverManager.getConnection("jdbc:h2:" + directory.resolve("monitors"), "sa",
                "")) {
            return client(connection).sql("select max(version) from results").query(Integer.class).single();
        }
    }

    private static JdbcClient client(Connection connection) {
        return JdbcClient.create(new SingleConnectionDataSource(connection, true));
    }

}
