package io.processhub.examples;

import java.time.Instant;

import io.processhub.HubScheduled;
import io.processhub.ScheduledRun;

/** The schedules in the manual. */
class Reports {

    private Invoices invoices;

    @HubScheduled(name = "nightly-report", cron = "0 0 2 * * *", zone = "Europe/Berlin")
    void report() {
        invoices.summarize();
    }

    @HubScheduled(name = "invoicing", fixedRate = "${invoicing.interval}", repeatInterrupted = true)
    void sendInvoices(ScheduledRun run) {
        while (run.isActive() && invoices.hasUnsent(run.scheduledTime())) {
            invoices.sendNext(run.epoch());
        }
    }

    interface Invoices {

        void summarize();

        boolean hasUnsent(Instant until);

        void sendNext(long epoch);

    }

}
