package io.processhub.sample.incident;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildProgress;
import io.processhub.HubMessage;
import io.processhub.MessagePause;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.StateWatch;
import io.processhub.StoredEntities;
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

    /**
     * Report a continuing failure if no incident is in progress, for example because an
     * operator has deleted it. The name keeps such messages from piling up.
     */
    public void reopen(String monitor, Instant checkedAt, String failure) {
        if (find(monitor).orElse(Incident.NONE).status() == Incident.Status.RESOLVED) {
            this.hub.send(HubMessage
                .toEntity(IncidentApi.class, idOf(monitor), (incident) -> incident.report(checkedAt, failure))
                .named("reopen"));
        }
    }

    /**
     * Resolve the incident, even one that is about to open, unless its monitor exists.
     */
    public void resolveIfRemoved(String monitor) {
        if (this.hub.find(monitor).isEmpty()) {
            report(monitor, Instant.now(), null);
        }
    }

    /** End the retest, the snooze and the incident of a monitor that was removed. */
    public void close(String monitor) {
        cancelRetest(monitor);
        retestResults().find(idOf(monitor))
            .ifPresent((_) -> this.hub.deleteEntity(RetestApi.class, idOf(monitor)).join());
        endSnoozes(List.of(monitor));
        find(monitor).ifPresent((_) -> resolveIfRemoved(monitor));
    }

    public boolean acknowledge(String monitor) {
        return this.hub.entity(IncidentApi.class, idOf(monitor)).acknowledge();
    }

    /** Pause the escalations of one monitor, which are its group of messages. */
    public MessagePause snooze(String monitor, Duration duration) {
        return this.hub.pauseMessages(MessageSelector.ofGroup(idOf(monitor)), duration);
    }

    /**
     * Return when the snoozes of those monitors end that have one, or {@code null} for a
     * snooze without an end. An operator may also have paused all incidents.
     */
    public Map<String, @Nullable Instant> snoozes(List<String> monitors) {
        Map<String, String> byGroup = monitors.stream().collect(Collectors.toMap(Incidents::idOf, (id) -> id));
        Map<String, @Nullable Instant> ends = new HashMap<>();
        // Of a monitor's pauses, the one that ends last remains.
        pauses().sorted(Comparator.comparing((pause) -> Objects.requireNonNullElse(pause.until(), Instant.MAX)))
            .forEach((pause) -> {
                String group = pause.messages().group();
                ((group != null) ? Stream.ofNullable(byGroup.get(group)) : monitors.stream())
                    .forEach((monitor) -> ends.put(monitor, pause.until()));
            });
        return ends;
    }

    /** End all pauses that apply only to these monitors. */
    public void endSnoozes(List<String> monitors) {
        Set<String> groups = monitors.stream().map(Incidents::idOf).collect(Collectors.toSet());
        pauses().map(MessagePause::messages)
            .filter((messages) -> messages.group() != null && groups.contains(messages.group()))
            .forEach(this.hub::resumeMessages);
    }

    /** The limit of the incidents has the name of their type. */
    private Stream<MessagePause> pauses() {
        return this.hub.messagePauses()
            .stream()
            .filter((pause) -> Stream.of(pause.messages().type(), pause.messages().limit())
                .allMatch((name) -> name == null || name.equals(IncidentEntity.TYPE)));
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

    /** Watch the result of the latest retest that has completed. */
    public StateWatch watchRetestResult(String monitor, StateWatch.Listener<RetestApi.Tally> listener) {
        return retestResults().watch(idOf(monitor), listener);
    }

    private StoredEntities<RetestApi.Tally> retestResults() {
        return this.hub.entities(RetestApi.class, RetestApi.Tally.class);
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
