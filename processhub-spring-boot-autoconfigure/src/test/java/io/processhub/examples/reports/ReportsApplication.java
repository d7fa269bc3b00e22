package io.processhub.examples.reports;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.processhub.HubScheduled;
import io.processhub.ScheduledRun;

import org.springframework.boot.autoconfigure.SpringBootApplication;

/** The application whose schedule docs/guides/testing.md fires. */
@SpringBootApplication
class ReportsApplication {

    private final List<Instant> sent = new CopyOnWriteArrayList<>();

    @HubScheduled(name = "nightly-report", cron = "0 0 2 * * *", zone = "UTC")
    void report(ScheduledRun run) {
        this.sent.add(run.scheduledTime());
    }

    List<Instant> sent() {
        return this.sent;
    }

}
