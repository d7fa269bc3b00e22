package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.StartResult;
import io.processhub.StopResult;
import io.processhub.UpdateResult;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/** The application: starts and stops children, and remembers what it was promised. */
final class SimClient {

    private final Map<Long, Set<ChildKey>> stopping = new HashMap<>();

    private final Set<ChildKey> promised = new TreeSet<>();

    /** Starts without an answer, and what was stopped meanwhile. */
    private final Map<Long, Set<ChildKey>> starting = new HashMap<>();

    /** Starts under way, or given up, with the children they are to start. */
    private final Map<Long, Set<ChildKey>> wanted = new HashMap<>();

    /** Stops under way, with those of their children that nobody wants to start. */
    private final Map<Long, Set<ChildKey>> unwanted = new HashMap<>();

    /** Children whose stop was acknowledged, and that nobody has started since. */
    private final Set<ChildKey> stopped = new TreeSet<>();

    /** Children that were stopped during a split. */
    private final Set<ChildKey> disputed = new HashSet<>();

    /** Children whose change has no answer yet, by the number of the call. */
    private final Map<Long, Set<ChildKey>> changing = new HashMap<>();

    /** The last change of each child that was acknowledged. */
    private final Map<ChildKey, Change> changes = new HashMap<>();

    private int lastChange;

    private boolean split;

    /** Whether only one side of a split can stop children. */
    private final boolean quorate;

    private long requests;

    private int answers;

    private List<ChildError> errors = List.of();

    private @Nullable StopResult lastStop;

    /** Whether starts wait until their children are built. */
    private boolean awaiting;

    SimClient(boolean quorate) {
        this.quorate = quorate;
    }

    void awaitBuilt() {
        this.awaiting = true;
    }

    void start(SimNode node, List<ChildSpec> specs) {
        Set<ChildKey> overlapped = new HashSet<>();
        this.stopping.values().forEach(overlapped::addAll);
        this.starting.put(++this.requests, overlapped);
        Set<ChildKey> keys = specs.stream().map(ChildSpec::key).collect(Collectors.toSet());
        this.wanted.put(this.requests, keys);
        this.unwanted.values().forEach((unwanted) -> unwanted.removeAll(keys));
        this.stopped.removeAll(keys);
        node.signal(new CoordinatorInput.Start(this.requests, specs, List.of(), false, Duration.ofSeconds(10),
                this.awaiting, false));
    }

    /** Starts as a member starts the durable children of its configuration. */
    void startUnlessStopped(SimNode node, List<ChildSpec> specs) {
        this.starting.put(++this.requests, specs.stream().map(ChildSpec::key).collect(Collectors.toSet()));
        this.wanted.put(this.requests, new HashSet<>());
        node.signal(new CoordinatorInput.Start(this.requests, specs, List.of(), false, Duration.ofSeconds(10), false,
                true));
    }

    /**
     * Starts children that were seen to be stopped, though the answer to the stop may
     * still come.
     */
    void startAnew(SimNode node, List<ChildSpec> specs) {
        specs.forEach((spec) -> this.stopping.values().forEach((keys) -> keys.remove(spec.key())));
        start(node, specs);
    }

    /**
     * From now on the child may run or not, and so it is with children whose start is
     * going on at the same time.
     */
    void stop(SimNode node, List<ChildKey> keys) {
        this.promised.removeAll(keys);
        // if the stop is lost in a split, so may be what was changed before
        keys.forEach(this.changes::remove);
        this.disputed.addAll(this.split ? keys : List.of());
        this.starting.values().forEach((overlapped) -> overlapped.addAll(keys));
        this.stopping.put(++this.requests, new HashSet<>(keys));
        Set<ChildKey> free = new HashSet<>(this.split && !this.quorate ? List.of() : keys);
        this.wanted.values().forEach(free::removeAll);
        this.unwanted.put(this.requests, free);
        node.signal(new CoordinatorInput.Stop(this.requests, keys, Duration.ofSeconds(10)));
    }

    private record Change(long startId, int number) {
    }

    /** Gives children other arguments: a number that is greater each time. */
    void change(SimNode node, List<ChildKey> keys) {
        Set<ChildKey> free = new TreeSet<>(keys);
        this.changing.values().forEach(free::removeAll);
        if (!free.isEmpty()) {
            this.changing.put(++this.requests, free);
            Json args = new Json(String.valueOf(++this.lastChange));
            node.signal(new CoordinatorInput.Update(this.requests,
                    free.stream().map((key) -> Simulation.spec(key).args(args)).toList(), List.of(),
                    Duration.ofSeconds(10)));
        }
    }

    void changed(long request, UpdateResult result, RegistryView view) {
        this.answers++;
        this.changing.remove(request);
        result.updated().forEach((key) -> {
            ChildRecord row = view.row(key);
            // where clocks differ it takes one side to say which change was the last
            boolean doubtful = this.split && this.quorate || this.disputed.contains(key)
                    || this.stopping.values().stream().anyMatch((keys) -> keys.contains(key));
            if (row != null && !row.isRemoved() && !doubtful) {
                this.changes.put(key, new Change(row.startId(), number(row)));
            }
        });
    }

    private static int number(ChildRecord row) {
        String args = String.valueOf(row.spec().args());
        return args.equals("null") ? 0 : Integer.parseInt(args);
    }

    /** The map has lost the row: who remembers the change may be gone. */
    void forgetChange(ChildKey key) {
        this.changes.remove(key);
    }

    /** Whether a row says less than what was acknowledged. */
    boolean isOutdated(ChildRecord row) {
        Change last = this.changes.get(row.key());
        return last != null && !row.isRemoved() && row.startId() == last.startId() && number(row) < last.number();
    }

    void started(long request, StartResult result) {
        this.answers++;
        this.errors = result.errors();
        // what was not answered in time may still be started
        this.wanted.getOrDefault(request, Set.of())
            .removeIf((key) -> result.errors()
                .stream()
                .noneMatch((error) -> error instanceof ChildError.TimedOut && error.key().equals(key)));
        if (this.awaiting && this.split && !this.quorate) {
            // who cannot be built is removed, as by a stop
            result.errors()
                .stream()
                .filter(ChildError.Refused.class::isInstance)
                .map(ChildError::key)
                .forEach(this::dispute);
        }
        Set<ChildKey> overlapped = this.starting.getOrDefault(request, Set.of());
        this.starting.remove(request);
        result.started()
            .keySet()
            .stream()
            .filter((key) -> !overlapped.contains(key) && !this.disputed.contains(key))
            .forEach(this.promised::add);
    }

    private void dispute(ChildKey key) {
        this.promised.remove(key);
        this.disputed.add(key);
    }

    void stopped(long request, StopResult result) {
        this.answers++;
        this.lastStop = result;
        Set<ChildKey> free = this.unwanted.remove(request);
        if (result.errors().isEmpty()) {
            this.stopping.remove(request);
            this.stopped.addAll((free != null) ? free : Set.of());
        }
    }

    /**
     * While the network is split, a stop on one side and a start on the other contradict
     * each other; either may win.
     */
    void split(boolean split) {
        this.split = split;
        if (!split) {
            this.disputed.clear();
        }
        else if (!this.quorate) {
            this.unwanted.values().forEach(Set::clear);
        }
    }

    /**
     * No one can be blamed for the loss of this child: nobody who lived had heard of it.
     */
    void excuse(ChildKey key) {
        this.promised.remove(key);
    }

    /** Nobody who lives knows that this child was stopped. */
    void excuseStopped(ChildKey key) {
        this.stopped.remove(key);
    }

    /** Children that must not run any more. */
    Set<ChildKey> stopped() {
        return this.stopped;
    }

    /** Children that must run once things are quiet. */
    Set<ChildKey> promised() {
        return this.promised;
    }

    /** What was wrong with the last start that was answered. */
    List<ChildError> errors() {
        return this.errors;
    }

    /** The last answer to a stop; null if there was none. */
    @Nullable StopResult lastStop() {
        return this.lastStop;
    }

    int answers() {
        return this.answers;
    }

}
