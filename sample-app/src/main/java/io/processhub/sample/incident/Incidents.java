package io.processhub.sample.incident;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

import io.processhub.ChildKey;
import io.processhub.ChildProgress;
import io.processhub.HubMessage;
import io.processhub.MessagePause;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.StateWatch;
import org.jspecify.annotations.Nullable;

import org.springframework.stereotype.Service;

/** Gives access to the incident of each monitor, from any member. */
@Service
@ConditionalOnIncidents
public final class Incidents {

    private static final int MAX_ID_LENGTH = ChildKey.MAX_LENGTH - "@entity/incident/".length();

    private static final String RETEST = "retest";

    private final ProcessHubTemplate hub;

    private final IncidentHistory history;

    Incidents(ProcessHubTemplate hub, IncidentHistory history) {
        this.hub = hub;
        this.history = history;
    }

    /** Send the result of a check as a message, without waiting for the entity. */
    public void report(String monitor, Instant checkedAt, @Nullable String failure) {
        this.hub.send(IncidentApi.class, idOf(monitor), (incident) -> incident.report(checkedAt, failure));
    }

    public boolean acknowledge(String monitor) {
        return this.hub.entity(IncidentApi.class, idOf(monitor)).acknowledge();
    }

    /** Pause the escalations of one monitor, which are its group of messages. */
    public MessagePause snooze(String monitor, Duration duration) {
        return this.hub.pauseMessages(MessageSelector.ofGroup(idOf(monitor)), duration);
    }

    /** Read the incident without activating its entity. */
    public Optional<Incident> find(String monitor) {
        return this.hub.entities(IncidentApi.class, Incident.class).find(idOf(monitor));
    }

    public StateWatch watch(String monitor, StateWatch.Listener<Incident> listener) {
        return this.hub.entities(IncidentApi.class, Incident.class).watch(idOf(monitor), listener);
    }

    /** Start a retest, which replaces one that is running. */
    public void retest(String monitor, String url) {
        this.hub
            .send(HubMessage.toEntity(RetestApi.class, idOf(monitor), (entity) -> entity.retest(url)).named(RETEST));
    }

    public void cancelRetest(String monitor) {
        this.hub.cancelMessage(RetestApi.class, idOf(monitor), RETEST, true);
    }

    public StateWatch watchRetest(String monitor, StateWatch.Listener<ChildProgress<RetestApi.Tally>> listener) {
        return this.hub.watchProgress(RetestApi.class, idOf(monitor), RetestApi.Tally.class, listener);
    }

    /** Return the latest events, newest first. */
    public List<IncidentHistory.Entry> history(String monitor) {
        return this.history.latest(idOf(monitor));
    }

    /** The longest monitor IDs do not fit into an entity ID. */
    private static String idOf(String monitor) {
        return (monitor.length() <= MAX_ID_LENGTH) ? monitor
                : UUID.nameUUIDFromBytes(monitor.getBytes(StandardCharsets.UTF_8)).toString();
    }

}
