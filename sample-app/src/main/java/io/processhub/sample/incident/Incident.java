package io.processhub.sample.incident;

import java.time.Instant;

/**
 * The latest incident of a monitor, which is the state of its {@link IncidentEntity}.
 *
 * @param cause the result of the check that opened the incident
 * @param escalations how often the incident has escalated
 * @param checkedAt the time of the latest check that was reported
 */
public record Incident(Status status, String cause, int escalations, Instant checkedAt) {

    static final Incident NONE = new Incident(Status.RESOLVED, "", 0, Instant.EPOCH);

    /** The stages of an incident. */
    public enum Status {

        OPEN, ACKNOWLEDGED, RESOLVED

    }

    Incident with(Status next, Instant checked) {
        return new Incident(next, this.cause, this.escalations, checked);
    }

    Incident escalated() {
        return new Incident(this.status, this.cause, this.escalations + 1, this.checkedAt);
    }

}
