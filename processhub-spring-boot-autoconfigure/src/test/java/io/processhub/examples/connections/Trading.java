package io.processhub.examples.connections;

import java.util.concurrent.CompletableFuture;

interface Trading {

    /**
     * Return whether the order was filled. It is not sent while the session is
     * disconnected.
     */
    CompletableFuture<Boolean> order(String id);

    void report(String text);

}
