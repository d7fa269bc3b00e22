package com.example.recipes;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.HubProcess;

import org.springframework.scheduling.support.CronExpression;

@HubProcess("report")
record TenantReport(ChildContext<Times> child, Reports reports, Clock clock) implements ChildLifecycle, AlarmListener {

    record Times(String cron, ZoneId zone) {

        Times {
            CronExpression.parse(cron); // rejects an invalid expression
        }

        Instant after(Instant time) {
            return CronExpression.parse(cron).next(time.atZone(zone)).toInstant();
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
