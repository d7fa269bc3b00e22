package io.processhub.examples.connections;

import java.util.concurrent.CompletionStage;

/** What a client forwards to its child. */
interface FeedListener {

    void onEvent(String event);

    CompletionStage<Void> onEventAsync(String event);

    CompletionStage<Void> onDisconnect(Throwable cause);

}
