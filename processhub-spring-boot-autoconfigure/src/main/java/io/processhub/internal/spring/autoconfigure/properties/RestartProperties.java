package io.processhub.internal.spring.autoconfigure.properties;

import java.time.Duration;

import io.processhub.RestartPolicy;

import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties for restarting children that end without being stopped.
 *
 * @param mode When to restart a child that ends without being stopped.
 * @param maxRestarts Maximum number of restarts within the window set by restart.within.
 * With the default backoff, a child never reaches the default limit.
 * @param within Time window in which restarts are counted.
 * @param escalate Action to take when a child exceeds max-restarts.
 * @param backoff Delays before restarts.
 * @param crashWindow Time window for detecting a child that crashes the members that run
 * it. When a member is lost, other members take over its children. If one of those
 * members is also lost within this time after the takeover, the hub suspects the children
 * that were on both lost members. The hub may then quarantine a suspect, which keeps that
 * child stopped until it is released. Set to 0 to disable quarantine.
 */
public record RestartProperties(@DefaultValue("permanent") RestartPolicy.Mode mode,
        @DefaultValue("100") int maxRestarts, @DefaultValue("4s") Duration within,
        @DefaultValue("park") RestartPolicy.Escalation escalate, @DefaultValue Backoff backoff,
        @DefaultValue("60s") Duration crashWindow) {

    /**
     * Exponential backoff between restarts.
     *
     * @param initial Delay before the first restart.
     * @param multiplier Multiplier applied to the previous delay.
     * @param max Maximum delay, before jitter is applied.
     * @param jitter Fraction by which a delay is randomly lengthened or shortened, from 0
     * to 1.
     */
    public record Backoff(@DefaultValue("100ms") Duration initial, @DefaultValue("2.0") double multiplier,
            @DefaultValue("30s") Duration max, @DefaultValue("0.2") double jitter) {
    }

    public RestartPolicy toPolicy() {
        return new RestartPolicy(this.mode, this.maxRestarts, this.within, new RestartPolicy.Backoff(
                this.backoff.initial, this.backoff.multiplier, this.backoff.max, this.backoff.jitter), this.escalate);
    }

}
