package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.StartResult;
import io.processhub.StopResult;
import io.processhub.UpdateResult;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * The simulated application. It starts, updates and stops children, and records the
 * acknowledged results for the {@link ConvergenceAudit}.
 */
final class SimClient {

    private final Map<Long, Set<ChildKey>> stopping = new HashMap<>();

    private final Set<ChildKey> expectedRunning = new TreeSet<>();

    /** For each pending start request, the children that were stopped concurrently. */
    private final Map<Long, Set<ChildKey>> starting = new HashMap<>();

    /**
     * For each pending or timed-out start request, the children that it may still start.
     */
    private final Map<Long, Set<ChildKey>> pendingStarts = new HashMap<>();

    /** For each pending stop request, the children that have no concurrent start. */
    private final Map<Long, Set<ChildKey>> uncontestedStops = new HashMap<>();

    /** Children whose stop was acknowledged and that have not been started since. */
    private final Set<ChildKey> stopped = new TreeSet<>();

    /** Children that were stopped during a partition. */
    private final Set<ChildKey> disputed = new HashSet<>();

    /** For each pending update request, the children that it updates. */
    private final Map<Long, Set<ChildKey>> changing = new HashMap<>();

    /** The last acknowledged update of each child. */
    private final Map<ChildKey, Change> changes = new HashMap<>();

    /** The receivers of the results of pending activations. */
    private final Map<Long, Consumer<StartResult>> activating = new HashMap<>();

    /** The pending requests to pause or resume children. */
    private final Map<Long, CoordinatorInput.SetPaused> pausing = new HashMap<>();

    /** The last acknowledged pause or resume of each child. */
    private final Map<ChildKey, Pause> pauses = new HashMap<>();

    /**
     * The start that each request concerns. A child can be stopped and started again
     * while the request waits for others.
     */
    private final Map<ChildKey, Long> startsToPause = new HashMap<>();

    private @Nullable UpdateResult lastPause;

    private int lastChange;

    private boolean split;

    /**
     * Whether a quorum strategy is used, so that only one side of a partition can stop
     * children.
     */
    private final boolean quorate;

    private boolean oneStart;

    private long requests;

    private int completedCalls;

    private List<ChildError> errors = List.of();

    private @Nullable StopResult lastStop;

    /** Whether start requests wait for bean creation. */
    private boolean awaiting;

    SimClient(boolean quorate) {
        this.quorate = quorate;
        this.oneStart = quorate;
    }

    /** Expect what a shared table of children guarantees under every strategy. */
    void expectOneStart() {
        this.oneStart = true;
    }

    void awaitBuilt() {
        this.awaiting = true;
    }

    void start(SimNode node, List<ChildSpec> specs) {
        start(node, specs, Duration.ofSeconds(10));
    }

    void start(SimNode node, List<ChildSpec> specs, Duration timeout) {
        Set<ChildKey> overlapped = new HashSet<>();
        this.stopping.values().forEach(overlapped::addAll);
        this.starting.put(++this.requests, overlapped);
        Set<ChildKey> keys = specs.stream().map(ChildSpec::key).collect(Collectors.toSet());
        this.pendingStarts.put(this.requests, keys);
        this.uncontestedStops.values().forEach((unwanted) -> unwanted.removeAll(keys));
        this.stopped.removeAll(keys);
        node.signal(new CoordinatorInput.Start(this.requests, specs, List.of(), false, timeout, this.awaiting, false,
                false));
    }

    /**
     * Start children the way a member starts the durable children in its configuration.
     */
    void startUnlessStopped(SimNode node, List<ChildSpec> specs) {
        this.starting.put(++this.requests, specs.stream().map(ChildSpec::key).collect(Collectors.toSet()));
        this.pendingStarts.put(this.requests, new HashSet<>());
        node.signal(new CoordinatorInput.Start(this.requests, specs, List.of(), false, Duration.ofSeconds(10), false,
                true, false));
    }

    /**
     * Start children that are known to be stopped, although the stop's response may still
     * be pending.
     */
    void startAgain(SimNode node, List<ChildSpec> specs) {
        specs.forEach((spec) -> this.stopping.values().forEach((keys) -> keys.remove(spec.key())));
        start(node, specs);
    }

    /**
     * Stop children. They are no longer required to run, even if a concurrent start
     * succeeds.
     */
    void stop(SimNode node, List<ChildKey> keys) {
        this.expectedRunning.removeAll(keys);
        // If the stop is lost in a partition, earlier updates may be lost too.
        keys.forEach(this::forgetChange);
        this.disputed.addAll(this.split ? keys : List.of());
        this.starting.values().forEach((overlapped) -> overlapped.addAll(keys));
        this.stopping.put(++this.requests, new HashSet<>(keys));
        Set<ChildKey> free = new HashSet<>(this.split && !this.oneStart ? List.of() : keys);
        this.pendingStarts.values().forEach(free::removeAll);
        free.removeIf((key) -> !this.oneStart && hasCompetingStarts(node.side(), key));
        this.uncontestedStops.put(this.requests, free);
        node.signal(new CoordinatorInput.Stop(this.requests, keys, Duration.ofSeconds(10), Ending.BY_APPLICATION));
    }

    /**
     * Both sides may have started an ID, and a stop right after the merge ends only one.
     */
    private static boolean hasCompetingStarts(Side side, ChildKey key) {
        return side.alive()
            .stream()
            .filter((node) -> node.running().containsKey(key))
            .flatMap((node) -> node.view().find(key).stream())
            .map(ChildRecord::startId)
            .distinct()
            .count() > 1;
    }

    /** Start an entity the way a call or a due alarm does. */
    void activate(SimNode node, ChildKey key, Consumer<StartResult> result) {
        this.activating.put(++this.requests, result);
        node.signal(new CoordinatorInput.Start(this.requests, List.of(EntityRanges.spec(key)), List.of(), false,
                Duration.ofSeconds(2), false, false, false));
    }

    private record Change(long startId, int number) {
    }

    /** Update the children's arguments to an increasing number. */
    void change(SimNode node, List<ChildSpec> specs) {
        Map<ChildKey, ChildSpec> byKey = specs.stream().collect(Collectors.toMap(ChildSpec::key, (spec) -> spec));
        Set<ChildKey> free = new TreeSet<>(byKey.keySet());
        this.changing.values().forEach(free::removeAll);
        if (!free.isEmpty()) {
            this.changing.put(++this.requests, free);
            Json args = new Json(String.valueOf(++this.lastChange));
            node.signal(new CoordinatorInput.Update(this.requests,
                    free.stream().map((key) -> byKey.get(key).args(args)).toList(), List.of(), Duration.ofSeconds(10)));
        }
    }

    void declarePaused(SimNode node, ChildKey key, boolean paused) {
        update(node, List.of(Simulation.spec(key).paused(paused)));
    }

    void update(SimNode node, List<ChildSpec> specs) {
        node.signal(new CoordinatorInput.Update(++this.requests, specs, List.of(), Duration.ofSeconds(10)));

    }

    /** Restart all replicas of a child, as the hub's API does. */
    void restart(SimNode node, ChildKey key) {
        node.view()
            .find(key)
            .filter((row) -> !row.isPaused() && !row.claims().isEmpty())
            .map(CoordinatorInput.Restart::all)
            .ifPresent(node::signal);
    }

    private record Pause(long startId, boolean paused) {
    }

    /** Pause or resume those of the children that have no such request pending. */
    void setPaused(SimNode node, List<ChildKey> keys, boolean paused) {
        Set<ChildKey> free = new TreeSet<>(keys);
        this.pausing.values().forEach((pending) -> pending.keys().forEach(free::remove));
        free.forEach(this.pauses::remove);
        free.forEach((key) -> this.startsToPause.compute(key,
                (_, _) -> node.view().find(key).map(ChildRecord::startId).orElse(null)));
        this.lastPause = null;
        var request = new CoordinatorInput.SetPaused(++this.requests, List.copyOf(free), paused,
                Duration.ofSeconds(10));
        this.pausing.put(request.request(), request);
        node.signal(request);
    }

    /** Return the result of the last pause or resume, or null while it is pending. */
    @Nullable UpdateResult lastPause() {
        return this.lastPause;
    }

    /** Return whether a record contradicts the last acknowledged pause or resume. */
    boolean hasLostPause(ChildRecord row) {
        Pause last = this.pauses.get(row.key());
        return last != null && !row.isRemoved() && row.startId() == last.startId() && row.isPaused() != last.paused();
    }

    void changed(long request, UpdateResult result, RegistryView view) {
        this.completedCalls++;
        this.changing.remove(request);
        CoordinatorInput.SetPaused pause = this.pausing.remove(request);
        this.lastPause = (pause != null) ? result : this.lastPause;
        result.updated().forEach((key) -> {
            ChildRecord row = view.get(key);
            // With skewed clocks, the order of updates is defined only within one side.
            boolean doubtful = this.split && this.quorate || this.disputed.contains(key)
                    || this.stopping.values().stream().anyMatch((keys) -> keys.contains(key));
            if (row == null || row.isRemoved() || doubtful) {
                return;
            }
            if (pause == null) {
                this.changes.put(key, new Change(row.startId(), number(row)));
            }
            else {
                this.pauses.put(key, new Pause(this.startsToPause.getOrDefault(key, row.startId()), pause.paused()));
            }
        });
    }

    private static int number(ChildRecord row) {
        String args = String.valueOf(row.spec().args());
        return args.equals("null") ? 0 : Integer.parseInt(args);
    }

    /**
     * Stop expecting the last update, because the map lost the record and the members
     * that knew it may be down.
     */
    void forgetChange(ChildKey key) {
        this.changes.remove(key);
        this.pauses.remove(key);
    }

    /** Return whether a record lacks the last acknowledged update. */
    boolean isOutdated(ChildRecord row) {
        Change last = this.changes.get(row.key());
        return last != null && !row.isRemoved() && row.startId() == last.startId() && number(row) < last.number();
    }

    void started(long request, StartResult result) {
        Consumer<StartResult> activation = this.activating.remove(request);
        if (activation != null) {
            activation.accept(result);
            return;
        }
        this.completedCalls++;
        this.errors = result.errors();
        // A start that timed out may still take effect.
        this.pendingStarts.getOrDefault(request, Set.of())
            .removeIf((key) -> result.errors()
                .stream()
                .noneMatch((error) -> error instanceof ChildError.TimedOut && error.key().equals(key)));

        Set<ChildKey> overlapped = this.starting.getOrDefault(request, Set.of());
        this.starting.remove(request);
        result.started()
            .keySet()
            .stream()
            .filter((key) -> !overlapped.contains(key) && !this.disputed.contains(key))
            .forEach(this.expectedRunning::add);
    }

    /** A child whose bean cannot be created is removed, which acts like a stop. */
    void removed(ChildKey key) {
        if (this.awaiting && this.split && !this.oneStart) {
            this.expectedRunning.remove(key);
            this.disputed.add(key);
            this.starting.values().forEach((overlapped) -> overlapped.add(key));
        }
    }

    void stopped(long request, StopResult result) {
        this.completedCalls++;
        this.lastStop = result;
        Set<ChildKey> free = this.uncontestedStops.remove(request);
        if (result.errors().isEmpty()) {
            this.stopping.remove(request);
            this.stopped.addAll((free != null) ? free : Set.of());
        }
    }

    /**
     * Record whether the network is partitioned. A stop on one side then conflicts with a
     * start on the other, and either may win.
     */
    void split(boolean split) {
        this.split = split;
        if (!split) {
            this.disputed.clear();
        }
        else if (!this.oneStart) {
            this.uncontestedStops.values().forEach(Set::clear);
        }
    }

    /** Stop expecting this child to run, because no surviving member has its record. */
    void exempt(ChildKey key) {
        this.expectedRunning.remove(key);
    }

    /**
     * Stop expecting this child to stay stopped, because no surviving member has its
     * tombstone.
     */
    void exemptStopped(ChildKey key) {
        this.stopped.remove(key);
    }

    /** Return the children that must not run. */
    Set<ChildKey> stopped() {
        return this.stopped;
    }

    /** Return the children that must run once the cluster has settled. */
    Set<ChildKey> expectedRunning() {
        return this.expectedRunning;
    }

    /** Return the errors of the last completed start. */
    List<ChildError> errors() {
        return this.errors;
    }

    /** Return the result of the last completed stop, if any. */
    @Nullable StopResult lastStop() {
        return this.lastStop;
    }

    int completedCalls() {
        return this.completedCalls;
    }

}
