package io.processhub.examples.connections;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.MessagePostponedException;
import io.processhub.ProcessHubOperations;
import io.processhub.State;

import org.springframework.transaction.annotation.Transactional;

/** Receives events and sends orders and reports through one FIX session. */
@HubProcess("trader")
class Trader implements ChildProcess<Feed.Args>, FixSession.Listener, Trading {

    private final Map<String, CompletableFuture<Boolean>> orders = new LinkedHashMap<>();

    private final Feed feed;

    private final State<Long> cursor;

    private final ProcessHubOperations hub;

    private FixSession session;

    Trader(ChildContext<Feed.Args> child, State<Long> cursor, Readings readings, ProcessHubOperations hub) {
        this.feed = new Feed(child, cursor, readings);
        this.cursor = cursor;
        this.hub = hub;
    }

    public void run(ChildContext<Feed.Args> child) throws Exception {
        child.awaitActiveRole();
        try (var _ = new FixSession(child.args().url(), cursor.orElse(0L), child.self(FixSession.Listener.class))) {
            child.awaitStop();
        }
    }

    public void onLogon(FixSession session) {
        this.session = session;
    }

    public void report(String text) {
        if (session == null || !session.send(FixSession.REPORT, text)) {
            throw new MessagePostponedException(Duration.ofSeconds(1));
        }
    }

    public CompletableFuture<Boolean> order(String id) {
        if (session == null || !session.send(FixSession.ORDER, id)) {
            return CompletableFuture.completedFuture(false);
        }
        return orders.computeIfAbsent(id, (_) -> new CompletableFuture<>());
    }

    public void onFill(String order) {
        orders.remove(order).complete(true);
    }

    @Transactional
    public void onEvent(String event) {
        feed.onEvent(event);
        if (Readings.numberOf(event) % 50 == 0) {
            hub.send(HubMessage.toChild(Trading.class, "quickfix", (trader) -> trader.report(event)));
        }
    }

    public CompletionStage<Void> onDisconnect(Throwable cause) {
        throw new IllegalStateException(cause);
    }

}
