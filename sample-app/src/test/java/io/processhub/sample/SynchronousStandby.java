package io.processhub.sample;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;

import io.processhub.test.FreePorts;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static io.processhub.sample.AwaitDefaults.await;

/**
 * A PostgreSQL standby that must apply each transaction before the primary confirms the
 * commit. Delaying it slows down all commits, but no reads. It stops when its standard
 * input closes.
 */
final class SynchronousStandby implements AutoCloseable {

    /** Arguments: the primary's directory, programs, the primary's port, port. */
    private static final String SERVER = """
            cd "$1"
            if [ "$(id -u)" = 0 ]; then
                as="setpriv --reuid=postgres --regid=postgres --clear-groups"
            fi
            $as "$2/pg_basebackup" -D standby -h "$1" -p "$3" -U test -R -c fast --no-sync
            $as "$2/pg_ctl" start -D standby -o "-h 127.0.0.1 -N 400 -p $4 -k $1 -F"
            read -r end
            $as "$2/pg_ctl" stop -D standby -m immediate
            """;

    private final JdbcTemplate standby;

    private final Process process;

    SynchronousStandby(PostgresServer server, Path directory, Path programs) throws IOException {
        int port = FreePorts.first(1);
        this.process = new ProcessBuilder("sh", "-c", SERVER, "sh", directory.toString(), programs.toString(),
                String.valueOf(server.port()), String.valueOf(port))
            .redirectErrorStream(true)
            .redirectOutput(Path.of("target", "members", "standby-" + port + ".log").toFile())
            .start();
        this.standby = new JdbcTemplate(
                new DriverManagerDataSource("jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=test"));
        await().ignoreExceptions().untilAsserted(() -> this.standby.execute("select 1"));
        JdbcTemplate primary = new JdbcTemplate(new DriverManagerDataSource(server.url()));
        configure(primary, "synchronous_commit", "remote_apply");
        configure(primary, "synchronous_standby_names", "*");
        await().until(
                () -> !primary.queryForList("select 1 from pg_stat_replication where sync_state = 'sync'").isEmpty());
    }

    /** Make commits take 1 to 3 s for the given time. The delay changes every 3 s. */
    void slowCommits(Duration time, Random random) {
        try {
            for (long seconds = 0; seconds < time.toSeconds(); seconds += 3) {
                delay(random.nextInt(1000, 3001));
                Trial.hold(Duration.ofSeconds(3));
            }
        }
        finally {
            delay(0);
        }
    }

    private void delay(int millis) {
        configure(this.standby, "recovery_min_apply_delay", millis + "ms");
    }

    /** Block all commits until {@link #resume}. */
    void pause() {
        this.standby.execute("select pg_wal_replay_pause()");
    }

    void resume() {
        this.standby.execute("select pg_wal_replay_resume()");
    }

    private static void configure(JdbcTemplate server, String name, String value) {
        server.execute("alter system set " + name + " = '" + value + "'");
        server.execute("select pg_reload_conf()");
    }

    @Override
    public void close() throws IOException {
        this.process.getOutputStream().close();
        this.process.onExit().join();
    }

}
