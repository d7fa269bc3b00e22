package io.processhub.support;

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
import io.processhub.NoQuorumException;
import io.processhub.ProcessHubTemplate;
import io.processhub.StartOptions;
import io.processhub.StartOptions.OnFailure;
import io.processhub.StartResult;
import io.processhub.StopResult;

/**
 * A client workload that starts children, calls them continuously, stops some of them,
 * and records the results.
 */
public final class ClientWorkload {

    /** Increase this interval when several clusters share a small machine. */
    public static final Duration BETWEEN_CALLS = Duration
        .ofMillis(Integer.getInteger("processhub.millis-between-calls", LongRun.size(500, 50)));

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Set<String> calling = ConcurrentHashMap.newKeySet();

    private final Set<String> running = new TreeSet<>();

    private final Set<String> absent = new TreeSet<>();

    private final LongAdder successfulCalls = new LongAdder();

    private int started;

    /**
     * No child is stopped while fewer than this number run. Starts fail more often than
     * stops, so otherwise no children would remain.
     */
    private int minRunning;

    /** The hub that reported each child's start as rolled back, by child ID. */
    private final Map<String, ProcessHubTemplate> rolledBack = new HashMap<>();

    /** Start some children and stop others, unless the hub currently rejects requests. */
    public CompletableFuture<?> startAndStop(ProcessHubTemplate hub, Random random, int count) {
        try {
            return CompletableFuture.allOf(start(hub, count, TIMEOUT), stop(hub, random, count))
                .exceptionally((gone) -> null);
        }
        catch (NoQuorumException | HubNotRunningException ex) {
            return CompletableFuture.completedFuture(null);
        }
    }

    /** Start children with unique IDs. */
    public CompletableFuture<StartResult> start(ProcessHubTemplate hub, int count, Duration timeout) {
        int first = this.started;
        this.started += count;
        this.minRunning = Math.max(this.minRunning, count);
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

    /** Stop random running children. Their status is unknown until the stop completes. */
    private CompletableFuture<?> stop(ProcessHubTemplate hub, Random random, int count) {
        Set<String> chosen = new HashSet<>();
        List<String> all = List.copyOf(running());
        if (all.size() < this.minRunning) {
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

    /** Return the children that started successfully and have not been stopped since. */
    public synchronized Set<String> running() {
        return new TreeSet<>(this.running);
    }

    /**
     * Return the children that were reported as stopped or rolled back. A rollback counts
     * only while the member that must complete it is alive.
     */
    public synchronized Set<String> absent() {
        this.rolledBack.values().removeIf((hub) -> !hub.isAlive());
        Set<String> all = new TreeSet<>(this.absent);
        all.addAll(this.rolledBack.keySet());
        return all;
    }

    /** Call every running child that has no call in flight. */
    public void call(ProcessHubTemplate hub) {
        for (String id : running()) {
            if (this.calling.add(id)) {
                try {
                    hub.ask(id, "count", Long.class, TIMEOUT)
                        .thenRun(this.successfulCalls::increment)
                        .whenComplete((none, failure) -> this.calling.remove(id));
                }
                catch (RuntimeException ex) {
                    // The member has no quorum or is leaving.
                    this.calling.remove(id);
                }
            }
        }
    }

    /** Return the number of successful calls. */
    public long successfulCalls() {
        return this.successfulCalls.sum();
    }

    /** Return the counts by child ID, omitting children that do not respond. */
    public Map<String, Long> counts(ProcessHubTemplate hub, Set<String> ids, Duration timeout) {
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
