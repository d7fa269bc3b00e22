package io.processhub.internal.erasure;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.processhub.ChildKey;
import io.processhub.internal.mailbox.HubCommand;
import org.jspecify.annotations.Nullable;

/** What one pass of an erasure has found. Used by one thread. */
final class Pass {

    private long found;

    private @Nullable Throwable failure;

    /** Record selected data, whether or not it could be removed. */
    void add(int count) {
        this.found += count;
    }

    long found() {
        return this.found;
    }

    void failed(Throwable cause) {
        this.failure = cause;
    }

    @Nullable Throwable failure() {
        return this.failure;
    }

    boolean isClean() {
        return this.found == 0 && this.failure == null;
    }

    /** Send a command to children, and return those that have executed it. */
    Set<ChildKey> send(ErasureHost host, Collection<ChildKey> children, HubCommand command, Duration timeout) {
        Map<ChildKey, CompletableFuture<?>> results = new HashMap<>();
        for (ChildKey child : children) {
            results.put(child, host.send(child, command, timeout));
        }
        Set<ChildKey> done = new HashSet<>();
        results.forEach((child, result) -> {
            try {
                result.join();
                done.add(child);
            }
            catch (CompletionException ex) {
                failed(Objects.requireNonNullElse(ex.getCause(), ex));
            }
        });
        return done;
    }

}
