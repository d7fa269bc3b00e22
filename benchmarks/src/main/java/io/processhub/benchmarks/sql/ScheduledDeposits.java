package io.processhub.benchmarks.sql;

import java.time.Duration;
import java.util.Objects;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.zaxxer.hikari.HikariDataSource;
import io.processhub.benchmarks.member.Console;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Makes deposits with db-scheduler, using the fastest settings of its published
 * benchmark.
 */
final class ScheduledDeposits {

    private final HikariDataSource pool = new HikariDataSource();

    private @Nullable Scheduler scheduler;

    ScheduledDeposits(String url) {
        this.pool.setJdbcUrl(url);
        this.pool.setMaximumPoolSize(20);
    }

    void offer(Console console) {
        console.on("start-scheduler", (_) -> start()).on("stop-scheduler", (_) -> {
            Objects.requireNonNull(this.scheduler).stop();
            return true;
        });
    }

    /** The ID of a task begins with that of its balance. */
    private boolean start() {
        JdbcTemplate jdbc = new JdbcTemplate(this.pool);
        this.scheduler = Scheduler
            .create(this.pool, Tasks.oneTime("deposit")
                .execute((task, _) -> jdbc.update(
                        "insert into purse values (?, 1) on conflict (id) do update set cents = purse.cents + 1",
                        task.getId().split(" ", 2)[0])))
            .threads(50)
            .pollUsingLockAndFetch(0.5, 4.0)
            .pollingInterval(Duration.ofSeconds(1))
            .build();
        this.scheduler.start();
        return true;
    }

}
