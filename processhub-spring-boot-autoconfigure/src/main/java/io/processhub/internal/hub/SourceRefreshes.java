package io.processhub.internal.hub;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Member;
import io.processhub.NoQuorumException;
import io.processhub.ProcessHubException;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.runtime.Cluster;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.source.ChildSources;
import io.processhub.internal.time.Polling;
import org.jspecify.annotations.Nullable;

/**
 * Refreshes the child sources and waits for the result. A request is sent to the member
 * that polls each source. That member responds with the versions of the registry records
 * that it changed recently. The refresh completes when this member's copy of the registry
 * has caught up with those versions.
 */
final class SourceRefreshes {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * How often a request is resent. It may have been lost, or have reached a member that
     * does not poll the source yet.
     */
    private static final Duration RESEND_INTERVAL = Duration.ofSeconds(1);

    private final LocalHub hub;

    private final Cluster cluster;

    private final Supplier<@Nullable ChildSources> sources;

    private final Map<Long, CompletableFuture<Message.SourcePolled>> responses = new ConcurrentHashMap<>();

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
        List<Request> requests = new ArrayList<>();
        ChildSources.pollers(this.hub).keySet().forEach((source) -> requests.add(new Request(source)));
        requests.forEach((request) -> this.responses.put(request.number, request.response));
        try {
            await(requests);
        }
        finally {
            requests.forEach((request) -> this.responses.remove(request.number));
        }
        for (Request request : requests) {
            String failure = request.response.join().failure();
            if (failure != null) {
                throw new ProcessHubException("The refresh of source '" + request.source + "' failed: " + failure);
            }
        }
    }

    private void await(List<Request> requests) throws InterruptedException {
        BooleanSupplier complete = () -> requests.stream().allMatch(Request::isComplete);
        for (long attempt = 0; attempt < TIMEOUT.dividedBy(RESEND_INTERVAL); attempt++) {
            this.hub.run().gate().requireChanges();
            Map<String, Member> pollers = ChildSources.pollers(this.hub);
            requests.forEach((request) -> request.send(pollers.get(request.source)));
            if (Polling.await(complete, RESEND_INTERVAL)) {
                return;
            }
        }
        if (!this.hub.quorum().held()) {
            throw new NoQuorumException(this.hub.id(), this.hub.quorum());
        }
        throw new ProcessHubException("The refresh of the sources "
                + requests.stream().filter((request) -> !request.isComplete()).map((request) -> request.source).toList()
                + " did not complete within " + TIMEOUT.toSeconds() + " s. A source may be blocked, or be polled by a "
                + "member that is still starting. The hub keeps polling.");
    }

    /** Handle a message without blocking. Called on a Hazelcast thread. */
    void receive(Message message) {
        if (message instanceof Message.SourcePolled polled) {
            CompletableFuture<Message.SourcePolled> response = this.responses.get(polled.request());
            if (response != null) {
                response.complete(polled);
            }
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

    private final class Request {

        private final long number = ThreadLocalRandom.current().nextLong();

        private final CompletableFuture<Message.SourcePolled> response = new CompletableFuture<>();

        private final String source;

        Request(String source) {
            this.source = source;
        }

        void send(@Nullable Member poller) {
            if (poller != null && !this.response.isDone()) {
                SourceRefreshes.this.cluster.send(poller.node(), new Message.PollSource(
                        SourceRefreshes.this.hub.localMember().node(), this.number, this.source));
            }
        }

        boolean isComplete() {
            return this.response.isDone() && this.response.join().versions().entrySet().stream().allMatch((changed) -> {
                ChildRecord row = SourceRefreshes.this.hub.registry().row(changed.getKey());
                return row != null && row.version() >= changed.getValue();
            });
        }

    }

}
