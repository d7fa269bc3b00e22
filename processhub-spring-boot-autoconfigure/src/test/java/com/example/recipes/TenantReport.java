package com.example.recipes;

import java.time.Clock;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.HubProcess;
import io.processhub.State;

import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.Assert;

@HubProcess("report")
record TenantReport(ChildContext<Times> child, State<Times> applied, Reports reports,
        Clock clock) implements ChildLifecycle, AlarmListener {

    record Times(String cron, String zone) {

        Instant after(Instant time) {
            // In local time, so that no clock change skips or repeats a run.
            ZoneId id = ZoneId.of(zone);
            LocalDateTime next = LocalDateTime.ofInstant(time, id);
            do {
                next = CronExpression.parse(cron).next(next);
                Assert.notNull(next, "The expression never matches");
            }
            while (!next.atZone(id).toInstant().isAfter(time));
            return next.atZone(id).toInstant();
        }

    }

    public void onActivate() {
        if (applied.isPresent() && applied.get().equals(child.args())) {
            return;
        }
        Instant now = clock.instant();
        Instant next = child.args().after(now);
        // An alarm in the past is a missed run, so keep it.
        child.setAlarm(child.alarm().filter(now::isAfter).orElse(next));
        applied.set(child.args());
    }

    public void onAlarm() {
        reports.send(child.key().value(), child.alarm().orElseThrow());
        child.setAlarm(child.args().after(clock.instant()));
    }

}
