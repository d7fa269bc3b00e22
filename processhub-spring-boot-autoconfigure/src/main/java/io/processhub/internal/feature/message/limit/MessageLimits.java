package io.processhub.internal.feature.message.limit;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;

import io.processhub.HubMessage.Priority;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.protocol.LimitMessage;
import io.processhub.internal.core.protocol.LimitMessage.Hint;
import io.processhub.internal.core.protocol.LimitMessage.Limit;
import io.processhub.internal.storage.state.MessageSettings;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.text.Suggestion;
import io.processhub.internal.support.thread.CoalescingTasks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Knows the limits of the cluster, reports limited messages to their dispatcher, and runs
 * the dispatchers if that is this member's task. Thread-safe; never blocks.
 */
public final class MessageLimits {

    private static final Logger log = EscapingLogger.of(MessageLimits.class);

    /** Polling finds the messages of any further hints. */
    private static final Size MAX_HINTS = Size.of("MessageLimits.MAX_HINTS", 5000);

    private static final int MAX_ANNOUNCED = 1000;

    private final List<Limit> own;

    private final Members members;

    private final Supplier<Lanes> lanes;

    private final Census census = new Census();

    /**
     * The limits of each member that has been seen, from the least recent to the most.
     */
    private final SequencedMap<MemberId, List<Limit>> announced = new LinkedHashMap<>();

    private final Map<String, LimitDispatcher> dispatchers = new ConcurrentHashMap<>();

    /** The unsent hints, each under a copy without its time. */
    private final Map<Hint, Hint> hints = new LinkedHashMap<>();

    private final CoalescingTasks<Boolean> hinting = new CoalescingTasks<>("processhub-hints", (_) -> sendHints(),
            (_, failure) -> log.debug("Failed to report limited messages; polling finds them.", failure));

    private volatile View view;

    private boolean closed;

    /** The limits, and the members from which they were derived. */
    private record View(@Nullable List<Member> members, ClusterLimits limits) {
    }

    /**
     * A limit and its backlog in the whole hub.
     *
     * @param due the due messages, including those that are running or await a retry
     * @param oldestSeconds how long the oldest of them has waited
     */
    public record Status(String name, List<String> types, @Nullable Integer maxConcurrent,
            @Nullable Double maxPerSecond, @Nullable Integer maxConcurrentPerGroup,
            @Nullable Double maxPerSecondPerGroup, long due, long oldestSeconds, @Nullable Integer reservedForHigh,
            @Nullable Integer reservedForHighPerGroup) {
    }

    public MessageLimits(MessageSettings settings, Members members, Supplier<Lanes> lanes) {
        this.own = settings.limits();
        this.members = members;
        this.lanes = lanes;
        this.view = new View(null, ClusterLimits.of(List.of(), Map.of(), this.own));
        this.announced.put(members.self(), this.own);
    }

    /** Members may have different types, so an unknown one does not prevent the start. */
    public static void warnAboutUnknownTypes(MessageSettings settings, List<String> known) {
        settings.receivers()
            .forEach((receiver) -> receiver.types()
                .stream()
                .filter((type) -> !known.contains(type))
                .forEach((type) -> log.warn(
                        "processhub.messages.receivers.{} names the child type '{}', which this member does not have{}",
                        receiver.name(), type, Suggestion.didYouMean(type, known))));
    }

    /** Record a member's limits. */
    public synchronized void introduced(MemberId member, List<LimitMessage.Limit> limits) {
        if (!limits.equals(this.announced.putLast(member, limits))) {
            this.view = new View(null, this.view.limits());
            this.announced.putLast(this.members.self(), this.own);
            if (this.announced.size() > MAX_ANNOUNCED) {
                // A worker introduces itself only once, however long it stays.
                for (Member present : this.members.view().members()) {
                    Optional.ofNullable(this.announced.get(present.id()))
                        .ifPresent((known) -> this.announced.putLast(present.id(), known));
                }
                this.announced.pollFirstEntry();
            }
        }
    }

    public ClusterLimits current() {
        View known = this.view;
        return this.members.view().members().equals(known.members()) ? known.limits() : derive();
    }

    private synchronized ClusterLimits derive() {
        List<Member> all = this.members.view().members();
        ClusterLimits limits = ClusterLimits.of(all, this.announced, this.own);
        if (!limits.equals(this.view.limits())) {
            closeDispatchers();
        }
        this.view = new View(all, limits);
        return limits;
    }

    private void closeDispatchers() {
        this.dispatchers.values().forEach(LimitDispatcher::close);
        this.dispatchers.clear();
    }

    /** Return the limit of a type, or {@code null} if it has none. */
    public @Nullable Limit of(String type) {
        return current().byType().get(type);
    }

    /** Return whether the limit of a type reserves places for a lane's messages. */
    public boolean reservesFor(String type, Lane lane) {
        Limit limit = (lane.priority() == Priority.HIGH) ? of(type) : null;
        return limit != null
                && (limit.total().reserved() > 0 || (!lane.groupKey().isEmpty() && limit.perGroup().reserved() > 0));
    }

    /**
     * Return the types under a limit.
     * @throws IllegalArgumentException if no member has that limit
     */
    public List<String> typesOf(String limit) {
        return current().require(limit).types();
    }

    /**
     * Start the dispatchers that this member should run, after the members have changed.
     */
    public void startDispatchers() {
        current().byName().keySet().forEach(this::dispatcherOf);
    }

    private synchronized @Nullable LimitDispatcher dispatcherOf(String name) {
        ClusterLimits limits = current();
        Limit limit = limits.byName().get(name);
        if (limit == null || this.closed || !this.members.self().equals(limits.dispatcher())) {
            return null;
        }
        return this.dispatchers.computeIfAbsent(name, (_) -> {
            LimitDispatcher dispatcher = new LimitDispatcher(limit, limits, this.members, this.lanes.get());
            List<Flow> flows = new ArrayList<>(this.census.flows().keySet());
            // Otherwise the same groups would be first after each change of the members.
            Collections.shuffle(flows, ThreadLocalRandom.current());
            flows.stream()
                .filter((flow) -> limit.types().contains(flow.type()))
                .forEach((flow) -> dispatcher.hint(new Hint(flow.type(), flow.lane().value(), 0, null)));
            return dispatcher;
        });
    }

    /**
     * Pass the messages that polling has found under a limit to its dispatcher, if that
     * runs here.
     */
    public void found(String limit, List<MessageStore.Due> page) {
        Optional.ofNullable(dispatcherOf(limit)).ifPresent((dispatcher) -> dispatcher.found(page));
    }

    /** Report a limited message to the dispatcher. */
    public void hint(Hint hint) {
        synchronized (this.hints) {
            if (this.hints.size() < MAX_HINTS.get()) {
                this.hints.merge(new Hint(hint.type(), hint.lane(), 0, hint.receiver()), hint,
                        BinaryOperator.minBy(Comparator.comparingLong(Hint::time)));
            }
        }
        this.hinting.request(true);
    }

    private void sendHints() {
        List<Hint> batch;
        synchronized (this.hints) {
            batch = List.copyOf(this.hints.values());
            this.hints.clear();
        }
        ClusterLimits limits = current();
        String node = (limits.dispatcher() != null) ? limits.nodes().get(limits.dispatcher()) : null;
        if (node != null && !batch.isEmpty()) {
            this.members.cluster().send(node, new LimitMessage.Hints(batch));
        }
    }

    public void receive(LimitMessage.Hints received) {
        for (Hint hint : received.hints()) {
            Optional.ofNullable(of(hint.type()))
                .map((limit) -> dispatcherOf(limit.name()))
                .ifPresent((dispatcher) -> dispatcher.hint(hint));
        }
    }

    public void receive(LimitMessage.TurnReport report) {
        this.dispatchers.values().forEach((dispatcher) -> dispatcher.report(report));
    }

    public Census census() {
        return this.census;
    }

    /** Return the names of the limits in this member's configuration. */
    public List<String> configuredNames() {
        return this.own.stream().map(Limit::name).toList();
    }

    /** Return the limits of the cluster with their backlogs. */
    public List<Status> status() {
        return current().byName().values().stream().map(this::statusOf).toList();
    }

    /** Return the status of one of the {@link #configuredNames()}. */
    public Status status(String name) {
        return statusOf(Objects.requireNonNull(current().byName().get(name)));
    }

    private Status statusOf(Limit limit) {
        Census.Count count = limit.types()
            .stream()
            .map(this.census::ofType)
            .reduce(Census.Count.NONE, Census.Count::plus);
        return new Status(limit.name(), limit.types(), ifSet(limit.total().maxConcurrent()),
                ifSet(limit.total().maxPerSecond()), ifSet(limit.perGroup().maxConcurrent()),
                ifSet(limit.perGroup().maxPerSecond()), count.due(), count.oldestSeconds(this.lanes.get().now()),
                ifSet(limit.total().reserved()), ifSet(limit.perGroup().reserved()));
    }

    private static <N extends Number> @Nullable N ifSet(N value) {
        return (value.doubleValue() > 0) ? value : null;
    }

    public synchronized void close() {
        this.closed = true;
        closeDispatchers();
    }

}
