package io.processhub.sample.incident;

import java.time.Duration;
import java.time.Instant;

import io.processhub.ChildContext;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.sample.incident.Incident.Status;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.transaction.annotation.Transactional;

/**
 * The incidents of one monitor. Each method commits the state, the history row and the
 * escalation message in one transaction, so they agree even if the member is killed.
 */
@HubEntity(value = IncidentEntity.TYPE, idleTimeout = "1m", retention = "90d")
@ConditionalOnIncidents
@Transactional
class IncidentEntity implements IncidentApi {

    static final String TYPE = "incident";

    private static final String ESCALATION = "escalation";

    private final State<Incident> state;

    private final ChildContext<Void> child;

    private final ProcessHubTemplate hub;

    private final IncidentHistory history;

    private final Duration escalateAfter;

    IncidentEntity(State<Incident> state, ChildContext<Void> child, ProcessHubTemplate hub, IncidentHistory history,
            @Value("${sample.escalate-after}") Duration escalateAfter) {
        this.state = state;
        this.child = child;
        this.hub = hub;
        this.history = history;
        this.escalateAfter = escalateAfter;
    }

    @Override
    public void report(Instant checkedAt, @Nullable String failure) {
        Incident incident = this.state.orElse(Incident.NONE);
        if (checkedAt.isBefore(incident.checkedAt())) {
            return;
        }
        if (failure != null && incident.status() == Status.RESOLVED) {
            change("opened", new Incident(Status.OPEN, failure, 0, checkedAt));
        }
        else if (failure == null && incident.status() != Status.RESOLVED) {
            change("resolved", incident.with(Status.RESOLVED, checkedAt));
        }
        else {
            this.state.set(incident.with(incident.status(), checkedAt));
        }
    }

    @Override
    public boolean acknowledge() {
        Incident incident = this.state.orElse(Incident.NONE);
        if (incident.status() == Status.OPEN) {
            change("acknowledged", incident.with(Status.ACKNOWLEDGED, incident.checkedAt()));
        }
        return incident.status() != Status.RESOLVED;
    }

    @Override
    public void escalate() {
        Incident incident = this.state.orElse(Incident.NONE);
        if (incident.status() == Status.OPEN) {
            change("escalated", incident.escalated());
        }
    }

    private void change(String event, Incident incident) {
        String id = this.child.entityId();
        this.state.set(incident);
        this.history.add(id, event, incident.cause());
        if (incident.status() == Status.OPEN) {
            this.hub.send(HubMessage.toEntity(IncidentApi.class, id, IncidentApi::escalate)
                .named(ESCALATION)
                .inGroup(id)
                .withPriority(HubMessage.Priority.LOW)
                .after(this.escalateAfter.multipliedBy(incident.escalations() + 1L)));
        }
        else {
            this.hub.cancelMessage(IncidentApi.class, id, ESCALATION);
        }
    }

}
