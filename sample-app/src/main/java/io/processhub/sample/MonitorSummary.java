package io.processhub.sample;

import io.processhub.HubScheduled;
import io.processhub.ProcessHubTemplate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.stereotype.Component;

/** Logs a summary of the cluster. All members have this bean, but only one runs it. */
@Component
class MonitorSummary {

    private static final Logger log = LoggerFactory.getLogger(MonitorSummary.class);

    private final ProcessHubTemplate hub;

    MonitorSummary(ProcessHubTemplate hub) {
        this.hub = hub;
    }

    @HubScheduled(name = "summary", cron = "${sample.summary-cron:-}")
    void logSummary() {
        log.info("Monitors: {}, members: {}", this.hub.children().stream().filter(UptimeMonitor::isMonitor).count(),
                this.hub.members().size());
    }

}
