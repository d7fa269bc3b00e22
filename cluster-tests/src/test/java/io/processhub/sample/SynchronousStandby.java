package io.processhub.sample;

import java.time.Duration;
import java.util.Random;

import io.processhub.support.PostgresServer;

/**
 * A PostgreSQL standby that must apply each transaction before the primary confirms the
 * commit. Delaying it slows down all commits, but no reads.
 */
final class SynchronousStandby implements AutoCloseable {

    private final PostgresServer standby;

    SynchronousStandby(PostgresServer primary) {
        primary.configure("synchronous_commit = remote_apply");
        this.standby = primary.startReplica(true);
        // A standby that catches up could otherwise cancel the query that resumed it.
        this.standby.configure("max_standby_streaming_delay = -1");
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
        this.standby.configure("recovery_min_apply_delay = " + millis);
    }

    /** Block all commits until {@link #resume}. */
    void pause() {
        this.standby.jdbc().execute("select pg_wal_replay_pause()");
    }

    void resume() {
        this.standby.jdbc().execute("select pg_wal_replay_resume()");
    }

    @Override
    public void close() {
        this.standby.close();
    }

}
