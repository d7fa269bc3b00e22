package io.processhub.internal.spring.metrics;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.member.hub.HubParts;

import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.EventListener;

/** Binds the meters of all hubs of an application and forwards events to them. */
public final class MeteredHubs implements MeterBinder {

    private final Map<String, HubMeters> hubs = new LinkedHashMap<>();

    public MeteredHubs(List<HubParts> hubs) {
        hubs.forEach((parts) -> this.hubs.put(parts.configSummary().hubId(),
                new HubMeters(parts.configSummary().hubId(), parts.hub(), parts.types().names())));
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        this.hubs.values().forEach((meters) -> meters.bindTo(registry));
    }

    /**
     * Count a takeover. Each event type has its own listener method, because a listener
     * for all events would make the hub publish an event for every registry change.
     */
    @EventListener
    void takenOver(PayloadApplicationEvent<ProcessHubEvent.ChildTakenOver> event) {
        count(event);
    }

    @EventListener
    void resolved(PayloadApplicationEvent<ProcessHubEvent.DuplicateResolved> event) {
        count(event);
    }

    @EventListener
    void delivered(PayloadApplicationEvent<ProcessHubEvent.HandoverDelivered> event) {
        count(event);
    }

    @EventListener
    void moved(PayloadApplicationEvent<ProcessHubEvent.ChildMoved> event) {
        count(event);
    }

    @EventListener
    void started(PayloadApplicationEvent<ProcessHubEvent.ChildStarted> event) {
        count(event);
    }

    @EventListener
    void restarted(PayloadApplicationEvent<ProcessHubEvent.ChildRestarted> event) {
        count(event);
    }

    /**
     * Forward an event to its hub's meters. With several hubs, the event's source is the
     * hub ID.
     */
    private void count(PayloadApplicationEvent<? extends ProcessHubEvent> event) {
        Collection<HubMeters> all = this.hubs.values();
        HubMeters meters = (all.size() == 1) ? all.iterator().next() : this.hubs.get(event.getSource().toString());
        if (meters != null) {
            meters.onEvent(event.getPayload());
        }
    }

}
