package io.processhub.internal.hub;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

import io.processhub.ChildError;
import io.processhub.ChildSpec;
import io.processhub.HubNotRunningException;
import io.processhub.LongRun;
import io.processhub.NoQuorumException;
import io.processhub.ProcessHubTemplate;
import io.processhub.StartOptions;
import io.processhub.StartOptions.OnFailure;
import io.processhub.StartResult;
import io.processhub.StopResult;

/**
 * Whoever uses the hub: starts children, calls them all the while, stops some again, and
 * remembers what it was answered.
 */
final class Customers {

    /** Longer where several clusters share a small machine. */
    static final Duration BETWEEN_CALLS = Duration
        .ofMillis(Integer.getInteger("processhub.millis-between-calls", LongRun.size(500, 50)));

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final Set<String> calling = ConcurrentHashMap.newKeySet();

    private final Set<String> running = new TreeSet<>();

    private final Set<String> absent = new TreeSet<>();

    private final LongAdder answers = new LongAdder();

    private int started;

    /**
     * None is stopped while fewer run: starts fail more often, and none would be left.
     */
    private int wanted;

    /** Hubs that have said that nothing of a start is left, nor comes. */
    private final Map<String, ProcessHubTemplate> rolledBack = new HashMap<>();

    /** Starts some children and stops others, unless the hub takes no requests now. */
    CompletableFuture<?> startAndStop(ProcessHubTemplate hub, Random random, int count) {
        try {
            return CompletableFuture.allOf(start(hub, count, PATIENCE), stop(hub, random, count))
                .exceptionally((gone) -> null);
        }
        catch (NoQuorumException | HubNotRunningException ex) {
            return CompletableFuture.completedFuture(null);
        }
    }

    /** Starts children with names of their own. */
    CompletableFuture<StartResult> start(ProcessHubTemplate hub, int count, Duration timeout) {
        int first = this.started;
        this.started += count;
        this.wanted = Math.max(this.wanted, count);
        List<ChildSpec> specs = IntStream.range(first, this.started)
            .mapToObj((i) -> ChildSpec.of("c" + i, "counter", null))
            .toList();
        StartOptions options = StartOptions.defaults()
            .timeout(timeout)
            .logFailures(false)
            .onFailure(OnFailure.ROLLBACK);
        return hub.startAll(specs, options).thenApply((result) -> started(hub, specs, result));
    }

    private synchronized StartResult started(ProcessHubTemplate hub, List<ChildSpec> specs, StartResult result) {
        if (result.isOk()) {
            this.running.addAll(result.ids());
        }
        else if (result.rolledBack()) {
            specs.forEach((spec) -> this.rolledBack.put(spec.key().value(), hub));
        }
        return result;
    }

    /** Stops children that run; whether they do so any more is not known till then. */
    private CompletableFuture<?> stop(ProcessHubTemplate hub, Random random, int count) {
        Set<String> chosen = new HashSet<>();
        List<String> all = List.copyOf(running());
        if (all.size() < this.wanted) {
            return CompletableFuture.completedFuture(null);
        }
        random.ints(count, 0, all.size()).forEach((i) -> chosen.add(all.get(i)));
        CompletableFuture<StopResult> answer = hub.stopAll(chosen);
        synchronized (this) {
            this.running.removeAll(chosen);
        }
        return answer.thenApply(this::stopped);
    }

    private synchronized StopResult stopped(StopResult result) {
        result.stopped().keySet().forEach((key) -> this.absent.add(key.value()));
        result.errors()
            .stream()
            .filter(ChildError.NoQuorum.class::isInstance)
            .forEach((error) -> this.running.add(error.key().value()));
        return result;
    }

    /** Children that were answered to run, and not told to stop since. */
    synchronized Set<String> running() {
        return new TreeSet<>(this.running);
    }

    /**
     * Children that were answered to be stopped, or to be as if they had never been
     * started: by members that are here to see to that.
     */
    synchronized Set<String> absent() {
        this.rolledBack.values().removeIf((hub) -> !hub.isAlive());
        Set<String> all = new TreeSet<>(this.absent);
        all.addAll(this.rolledBack.keySet());
        return all;
    }

    /** Calls every child that has answered its last call, or has not in time. */
    void call(ProcessHubTemplate hub) {
        for (String id : running()) {
            if (this.calling.add(id)) {
                try {
                    hub.ask(id, "count", Long.class, PATIENCE)
                        .thenRun(this.answers::increment)
                        .whenComplete((none, failure) -> this.calling.remove(id));
                }
                catch (RuntimeException ex) {
                    // no quorum, or a member that leaves
                    this.calling.remove(id);
                }
            }
        }
    }

    /** How many of these calls were answered. */
    long answers() {
        return this.answers.sum();
    }

    /** Counts of children, by their names; those that do not answer are missing. */
    Map<String, Long> counts(ProcessHubTemplate hub, Set<String> ids, Duration timeout) {
        Map<String, Long> counts = new ConcurrentHashMap<>();
        CompletableFuture
            .allOf(ids.stream()
                .map((id) -> hub.ask(id, "count", Long.class, timeout)
                    .thenAccept((count) -> counts.put(id, count))
                    .exceptionally((failure) -> null))
                .toArray(CompletableFuture[]::new))
            .join();
        return counts;
    }

}
