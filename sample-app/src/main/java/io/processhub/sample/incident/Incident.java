package io.processhub.sample.incident;

import java.time.Instant;

import org.springframework.util.Assert;

/**
 * The latest incident of a monitor, which is the state of its {@link IncidentEntity}.
 *
 * @param cause the result of the check that opened the incident
 * @param escalations how often the incident has escalated
 * @param checkedAt the time of the latest check that was reported
 */
public record Incident(Status status, String cause, int escalations, Instant checkedAt) {

    static final Incident NONE = new Incident(Status.RESOLVED, "", 0, Instant.EPOCH);

    /** The hub also applies this check to a state that an operator has edited. */
    public Incident {
        Assert.isTrue(status != null && cause != null && checkedAt != null && escalations >= 0,
                "An incident needs status, cause and checkedAt, and escalations must not be negative");
    }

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
