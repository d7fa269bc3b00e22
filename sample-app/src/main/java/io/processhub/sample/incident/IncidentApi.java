package io.processhub.sample.incident;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/** The calls and messages that an incident accepts. */
public interface IncidentApi {

    /**
     * Open or resolve the incident. Repeated and outdated reports are harmless.
     * @param failure why the check failed, or {@code null} if it succeeded
     */
    void report(Instant checkedAt, @Nullable String failure);

    /** Stop the escalation, and return {@code false} if no incident is in progress. */
    boolean acknowledge();

    /** Escalate the incident if it is still open. */
    void escalate();

}
