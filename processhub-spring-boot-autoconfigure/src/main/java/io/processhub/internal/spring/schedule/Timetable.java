package io.processhub.internal.spring.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;

import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.support.CronExpression;

/** The times at which a schedule is due. */
sealed interface Timetable {

    /**
     * Describe the timetable. Two members agree on it if their descriptions are equal.
     */
    String describe();

    /** Return the first time of a schedule that is new or whose timetable has changed. */
    Instant first(Instant now, @Nullable Instant lastTime);

    /** Return the time that follows a run, given its scheduled time and when it ended. */
    Instant after(Instant time, Instant end);

    /**
     * Return the latest time up to {@code now}, given that {@code due} is such a time.
     */
    Instant latest(Instant due, Instant now);

    /**
     * A cron expression. If it names fixed hours, each local time is due once even when
     * daylight saving time repeats it, and a skipped local time is due when the gap ends.
     */
    record Cron(CronExpression expression, ZoneId zone) implements Timetable {

        private static final int MAX_PERIODS = 200;

        @Override
        public String describe() {
            return "cron " + this.expression + " " + this.zone;
        }

        @Override
        public Instant first(Instant now, @Nullable Instant lastTime) {
            return next((lastTime != null && lastTime.isAfter(now)) ? lastTime : now);
        }

        @Override
        public Instant after(Instant time, Instant end) {
            return next(time);
        }

        /** Searches backward, because a long outage may have missed millions of times. */
        @Override
        public Instant latest(Instant due, Instant now) {
            Instant latest = due;
            for (Duration window = Duration.ofSeconds(1); now.minus(window)
                .isAfter(latest); window = window.multipliedBy(2)) {
                Instant found = next(now.minus(window));
                latest = found.isAfter(now) ? latest : found;
            }
            for (Instant next = next(latest); !next.isAfter(now); next = next(next)) {
                latest = next;
            }
            return latest;
        }

        /** Return the first time after the given one, or {@link Instant#MAX} if none. */
        Instant next(Instant after) {
            if (this.expression.toString().strip().split("\\s+")[2].startsWith("*")) {
                return nextOnWallClock(after);
            }
            LocalDateTime local = this.expression.next(LocalDateTime.ofInstant(after, this.zone));
            while (local != null && !instantOf(local).isAfter(after)) {
                local = this.expression.next(local);
            }
            return (local != null) ? instantOf(local) : Instant.MAX;
        }

        /**
         * Return the next instant at which the zone's clocks show a matching time. Each
         * period between two transitions is searched with its fixed offset, because
         * {@link CronExpression} can skip times or go backward when the offset changes.
         */
        private Instant nextOnWallClock(Instant after) {
            Instant start = after.plusNanos(1);
            // The limit ends the search for an expression that only matches skipped
            // times.
            for (int period = 0; period < MAX_PERIODS; period++) {
                ZoneOffset offset = this.zone.getRules().getOffset(start);
                LocalDateTime local = this.expression.next(LocalDateTime.ofInstant(start.minusNanos(1), offset));
                if (local == null) {
                    break;
                }
                ZoneOffsetTransition end = this.zone.getRules().nextTransition(start);
                if (end == null || local.toInstant(offset).isBefore(end.getInstant())) {
                    return local.toInstant(offset);
                }
                start = end.getInstant();
            }
            return Instant.MAX;
        }

        private Instant instantOf(LocalDateTime local) {
            ZoneOffsetTransition change = this.zone.getRules().getTransition(local);
            return (change != null && change.isGap()) ? change.getInstant() : local.atZone(this.zone).toInstant();
        }

    }

    /**
     * A fixed rate or delay.
     *
     * @param fromEnd whether the interval counts from the end of a run
     */
    record Interval(Duration interval, Duration initialDelay, boolean fromEnd) implements Timetable {

        @Override
        public String describe() {
            return (this.fromEnd ? "fixed delay " : "fixed rate ") + this.interval;
        }

        @Override
        public Instant first(Instant now, @Nullable Instant lastTime) {
            Instant first = (lastTime != null) ? lastTime.plus(this.interval) : now.plus(this.initialDelay);
            return first.isAfter(now) ? first : now;
        }

        @Override
        public Instant after(Instant time, Instant end) {
            return ((this.fromEnd && end.isAfter(time)) ? end : time).plus(this.interval);
        }

        @Override
        public Instant latest(Instant due, Instant now) {
            return this.fromEnd ? now
                    : due.plus(this.interval.multipliedBy(Duration.between(due, now).dividedBy(this.interval)));
        }

    }

}
