package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Member;
import io.processhub.ProcessHubException;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.cluster.transport.RequestCorrelator;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.feature.source.ChildSources;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Polling;
import org.jspecify.annotations.Nullable;

/**
 * Refreshes the child sources and waits for the result. A request is sent to the member
 * that polls each source. That member responds with the versions of the registry records
 * that it changed recently. The refresh completes when this member's copy of the registry
 * has caught up with those versions.
 */
final class SourceRefreshes {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final LocalHub hub;

    private final Cluster cluster;

    private final Supplier<@Nullable ChildSources> sources;

    private final RequestCorrelator<Message.SourcePolled> requests = new RequestCorrelator<>();

    SourceRefreshes(LocalHub hub, Cluster cluster, Supplier<@Nullable ChildSources> sources) {
        this.hub = hub;
        this.cluster = cluster;
        this.sources = sources;
    }

    /**
     * Refresh all sources on another thread.
     * @param first runs on that thread before the first request
     */
    CompletableFuture<Void> refresh(Runnable first) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        Threads.virtual("processhub-" + this.hub.id() + "-refresh").start(() -> {
            try {
                first.run();
                refreshAll();
                result.complete(null);
            }
            catch (InterruptedException | RuntimeException ex) {
                result.completeExceptionally(ex);
            }
        });
        return result;
    }

    private void refreshAll() throws InterruptedException {
        this.hub.run().gate().requireChanges();
        Map<String, CompletableFuture<Message.SourcePolled>> responses = new TreeMap<>();
        // A request may be lost, or reach a member that does not poll the source yet.
        ChildSources.pollers(this.hub)
            .keySet()
            .forEach(
                    (source) -> responses.put(source, this.requests.repeat(TIMEOUT, (number) -> send(source, number))));
        try {
            await(responses);
        }
        finally {
            responses.values().forEach((response) -> response.cancel(false));
        }
        responses.forEach((source, response) -> {
            String failure = response.join().failure();
            if (failure != null) {
                throw new ProcessHubException("The refresh of source '" + source + "' failed: " + failure);
            }
        });
    }

    private void send(String source, long number) {
        Member poller = ChildSources.pollers(this.hub).get(source);
        if (poller != null) {
            this.cluster.send(poller.node(), new Message.PollSource(this.hub.localMember().node(), number, source));
        }
    }

    private void await(Map<String, CompletableFuture<Message.SourcePolled>> responses) throws InterruptedException {
        for (long left = TIMEOUT.dividedBy(CHECK_INTERVAL); left > 0; left--) {
            if (Polling.await(() -> responses.values().stream().allMatch(this::isComplete), CHECK_INTERVAL)) {
                return;
            }
            this.hub.run().gate().requireChanges();
        }
        List<String> open = responses.keySet()
            .stream()
            .filter((source) -> !isComplete(Objects.requireNonNull(responses.get(source))))
            .toList();
        throw new ProcessHubException("The refresh of the sources " + open + " did not complete within "
                + TIMEOUT.toSeconds() + " s. A source may be blocked, or be polled by a "
                + "member that is still starting. The hub keeps polling.");
    }

    private boolean isComplete(CompletableFuture<Message.SourcePolled> response) {
        return response.state() == Future.State.SUCCESS
                && response.join().versions().entrySet().stream().allMatch((changed) -> {
                    ChildRecord row = this.hub.registry().row(changed.getKey());
                    return row != null && row.version() >= changed.getValue();
                });
    }

    /** Handle a message without blocking. Called on a Hazelcast thread. */
    void receive(Message message) {
        if (message instanceof Message.SourcePolled polled) {
            this.requests.receive(polled.request(), polled);
        }
        ChildSources local = this.sources.get();
        if (message instanceof Message.PollSource poll && local != null) {
            local.poll(poll.source(), poll.request(), (changed, failure) -> this.cluster.send(poll.replyTo(),
                    new Message.SourcePolled(poll.request(), versions(changed), failure)));
        }
    }

    private Map<ChildKey, Long> versions(List<ChildKey> keys) {
        Map<ChildKey, Long> versions = new LinkedHashMap<>();
        for (ChildKey key : keys) {
            ChildRecord row = this.hub.registry().row(key);
            if (row != null) {
                versions.put(key, row.version());
            }
        }
        return versions;
    }

}
