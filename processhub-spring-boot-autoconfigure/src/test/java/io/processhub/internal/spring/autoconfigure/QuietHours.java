package io.processhub.internal.spring.autoconfigure;

import java.time.Clock;
import java.time.LocalTime;

import io.processhub.MigrationStrategy;

import org.springframework.stereotype.Component;

/** Moves children to new members only between 02:00 and 05:00. */
@Component("quiet-hours")
class QuietHours implements MigrationStrategy {

    private final Clock clock;

    QuietHours(Clock clock) {
        this.clock = clock;
    }

    @Override
    public int admit(int moving, int waiting) {
        int hour = LocalTime.now(this.clock).getHour();
        return (hour >= 2 && hour < 5) ? 100 - moving : 0;
    }

    /** The children of a leaving member must move immediately. */
    @Override
    public int admitLeaving(int moving, int waiting) {
        return waiting;
    }

}
