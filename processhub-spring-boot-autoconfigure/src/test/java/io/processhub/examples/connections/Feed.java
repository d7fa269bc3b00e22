package io.processhub.examples.connections;

import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.State;

import org.springframework.transaction.annotation.Transactional;

/** The child of the guide to connections. */
@HubProcess("feed")
class Feed implements ChildProcess<Feed.Args>, FeedListener {

    private final ChildContext<Args> child;

    private final State<Long> cursor;

    private final Readings readings;

    record Args(String client, URI url) {
    }

    Feed(ChildContext<Args> child, State<Long> cursor, Readings readings) {
        this.child = child;
        this.cursor = cursor;
        this.readings = readings;
    }

    public void run(ChildContext<Args> child) throws Exception {
        FeedClient client = FeedClient.named(child.args().client());
        child.awaitActiveRole();
        try (var _ = client.connect(child.args().url(), cursor.orElse(0L), child.self(FeedListener.class))) {
            System.out.println("Connected " + child.key());
            child.awaitStop();
        }
    }

    @Transactional
    public void onEvent(String event) {
        long number = Readings.numberOf(event);
        if (number > cursor.orElse(0L)) {
            try {
                readings.add(child.key().value(), number, event);
            }
            catch (NumberFormatException ex) {
                readings.reject(child.key().value(), number, ex);
            }
            cursor.set(number);
        }
    }

    @Transactional
    public CompletionStage<Void> onEventAsync(String event) {
        onEvent(event);
        return CompletableFuture.completedFuture(null);
    }

    public CompletionStage<Void> onDisconnect(Throwable cause) {
        throw new IllegalStateException(cause);
    }

}
