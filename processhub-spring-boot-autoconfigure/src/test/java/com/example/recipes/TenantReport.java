package com.example.recipes;

import java.time.Clock;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.HubProcess;

import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.Assert;

@HubProcess("report")
record TenantReport(ChildContext<Times> child, Reports reports, Clock clock) implements ChildLifecycle, AlarmListener {

    record Times(String cron, ZoneId zone) {

        Times {
            Assert.notNull(CronExpression.parse(cron).next(LocalDateTime.now(zone)), "The expression never matches");
        }

        Instant after(Instant time) {
            // In local time, so that no clock change skips a run.
            ZonedDateTime start = time.atZone(zone);
            return start.with(CronExpression.parse(cron).next(start.toLocalDateTime())).toInstant();
        }

    }

    public void onActivate() {
        Instant now = clock.instant();
        // An alarm in the past is a missed run, so keep it.
        if (child.alarm().map(now::isBefore).orElse(true)) {
            child.setAlarm(child.args().after(now));
        }
    }

    public void onAlarm() {
        reports.send(child.key().value(), child.alarm().orElseThrow());
        child.setAlarm(child.args().after(clock.instant()));
    }

}
