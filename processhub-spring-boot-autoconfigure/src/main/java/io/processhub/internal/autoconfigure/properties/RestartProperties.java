package io.processhub.internal.autoconfigure.properties;

import java.time.Duration;

import io.processhub.RestartPolicy;

import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * What follows the end of a child that nobody asked to stop.
 *
 * @param mode Which ends call for a restart: all, failures only, or none.
 * @param maxRestarts Restarts within the window that are allowed; one more is too many.
 * The default delays keep a child from ever reaching the default limit.
 * @param within Window in which restarts are counted.
 * @param escalate What becomes of a child that has failed too often: it stays down, or
 * another member tries it once.
 * @param backoff Delays before restarts.
 * @param crashWindow Time after a takeover in which the loss of the new member makes the
 * child a suspect for quarantine. Zero turns the quarantine off.
 */
public record RestartProperties(@DefaultValue("permanent") RestartPolicy.Mode mode,
        @DefaultValue("100") int maxRestarts, @DefaultValue("4s") Duration within,
        @DefaultValue("park") RestartPolicy.Escalation escalate, @DefaultValue Backoff backoff,
        @DefaultValue("60s") Duration crashWindow) {

    /**
     * Delays before restarts.
     *
     * @param initial Delay before the first restart.
     * @param multiplier Factor from one delay to the next.
     * @param max Longest delay before jitter.
     * @param jitter Share by which a delay may be longer or shorter, from 0 to 1.
     */
    public record Backoff(@DefaultValue("100ms") Duration initial, @DefaultValue("2.0") double multiplier,
            @DefaultValue("30s") Duration max, @DefaultValue("0.2") double jitter) {
    }

    public RestartPolicy toPolicy() {
        return new RestartPolicy(this.mode, this.maxRestarts, this.within, new RestartPolicy.Backoff(
                this.backoff.initial, this.backoff.multiplier, this.backoff.max, this.backoff.jitter), this.escalate);
    }

}
