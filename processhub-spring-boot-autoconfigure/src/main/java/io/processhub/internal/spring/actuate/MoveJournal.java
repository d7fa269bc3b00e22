package io.processhub.internal.spring.actuate;

import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.ProcessHubEvent;

import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.EventListener;

/**
 * Records the recent moves of each hub of the application. If there are several hubs, the
 * source of an event is the ID of its hub.
 */
public final class MoveJournal {

    private static final String ONLY_HUB = "";

    private final InstantSource clock;

    private final Map<String, RecentMoves> hubs = new ConcurrentHashMap<>();

    public MoveJournal(InstantSource clock) {
        this.clock = clock;
    }

    @EventListener
    void left(PayloadApplicationEvent<ProcessHubEvent.MemberLeft> event) {
        from(event).onEvent(event.getPayload());
    }

    @EventListener
    void moved(PayloadApplicationEvent<ProcessHubEvent.ChildMoved> event) {
        from(event).onEvent(event.getPayload());
    }

    @EventListener
    void started(PayloadApplicationEvent<ProcessHubEvent.ChildStarted> event) {
        from(event).onEvent(event.getPayload());
    }

    private RecentMoves from(PayloadApplicationEvent<?> event) {
        return hub((event.getSource() instanceof String hubId) ? hubId : ONLY_HUB);
    }

    private RecentMoves hub(String hubId) {
        return this.hubs.computeIfAbsent(hubId, (id) -> new RecentMoves(this.clock));
    }

    /** Return the recent moves of the given hub. */
    public RecentMoves of(String hubId) {
        RecentMoves own = this.hubs.get(hubId);
        return (own != null) ? own : hub(ONLY_HUB);
    }

}
