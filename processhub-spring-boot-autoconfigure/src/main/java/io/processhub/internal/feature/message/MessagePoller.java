package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.util.function.SingletonSupplier;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.protocol.LimitMessage;
import io.processhub.internal.execution.entity.DueWork;
import io.processhub.internal.feature.message.limit.Census;
import io.processhub.internal.feature.message.limit.ClusterLimits;
import io.processhub.internal.feature.message.limit.Flow;
import io.processhub.internal.feature.message.limit.MessageLimits;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.MessageStore.Due;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.time.Time;

/**
 * Finds this member's receivers of delayed messages, of retries, and of messages whose
 * notification was lost. It also measures the backlog.
 * <p>
 * Within a backlog it keeps two positions. The <em>head</em> reads each message once,
 * when it falls due, so that no backlog hides another type. The <em>sweep</em> cycles
 * through all due messages, and finds those that did not fit into the queue, committed
 * late or have changed their member. Messages under a limit are passed to its dispatcher.
 * While all due messages are paused, the sweep only compares the checksums of its pages.
 */
public final class MessagePoller implements DueWork.Source {

    private static final Logger log = EscapingLogger.of(MessagePoller.class);

    private static final long SNAPSHOT_RETRY = Duration.ofSeconds(10).toNanos();

    private static final Size PAGE = Size.of("MessagePoller.PAGE", 5000);

    private static final Size MAX_PAGES = Size.of("MessagePoller.MAX_PAGES", 20);

    private static final int POLLS_PER_CHECK = 5;

    private final MessageCommits commits;

    private final Inboxes inboxes;

    private final MessageLimits limits;

    private final ReceiverQueue queue;

    private final MessageAttempts attempts;

    private final MessageStalls stalls;

    private final BacklogLimit backlogLimit;

    private final Predicate<ChildKey> responsible;

    private Due head = Due.START;

    private Due sweep = Due.START;

    /** A pass that followed a growing backlog would never end. */
    private long sweepEnd;

    /** The current sweep, as long as it has found only paused messages. */
    private @Nullable PausedBacklog pausedSoFar;

    /** The last sweep, if it found only paused messages and nothing has changed since. */
    private @Nullable PausedBacklog unchanged;

    /** The lanes without a limit whose messages were passed over because of a pause. */
    private final Set<Flow> paused = new HashSet<>();

    private final Census census;

    private long nextSnapshotCheck = Time.nanos();

    private long polls;

    /**
     * Without due messages, the check can be rare. A snapshot also slows the writes of a
     * busy entity, but only gradually.
     */
    private boolean snapshotCheckWanted;

    private volatile MessageStore.Backlog backlog = MessageStore.Backlog.NONE;

    private volatile Duration unpolled = Duration.ZERO;

    MessagePoller(MessageCommits commits, Inboxes inboxes, MessageLimits limits, ReceiverQueue queue,
            MessageAttempts attempts, MessageStalls stalls, BacklogLimit backlogLimit,
            Predicate<ChildKey> responsible) {
        this.commits = commits;
        this.inboxes = inboxes;
        this.limits = limits;
        this.queue = queue;
        this.attempts = attempts;
        this.stalls = stalls;
        this.backlogLimit = backlogLimit;
        this.responsible = responsible;
        this.census = limits.census();
    }

    /** Return the hub's backlog. It keeps aging while the database cannot be read. */
    public MessageStore.Backlog backlog() {
        MessageStore.Backlog known = this.backlog;
        return new MessageStore.Backlog(known.due(),
                (known.due() > 0) ? known.age().plus(this.unpolled) : Duration.ZERO, known.dead(),
                Collections.max(List.of(this.stalls.overdue(), (known.due() > 0) ? this.unpolled : Duration.ZERO)));
    }

    @Override
    public void failed(Duration since, String cause) {
        this.unpolled = since;
    }

    @Override
    public void poll() {
        TransactionalStore database = this.commits.requireDatabase();
        boolean check = this.polls++ % POLLS_PER_CHECK == 0 || !this.unpolled.isZero();
        this.snapshotCheckWanted |= check;
        findReceivers(database.messages(), this.inboxes.now());
        if (check) {
            MessageStore.Backlog measured = database.messages().backlog(this.inboxes.now());
            if (measured.due() > 0 && this.backlog.due() == 0) {
                // Health must not show a backlog without the pause that causes it.
                this.inboxes.pauses().current();
            }
            this.backlog = measured;
            this.unpolled = Duration.ZERO;
            this.stalls.measured(this.backlog.age(), this.unchanged);
            this.attempts.giveUpLost();
        }
    }

    /** The result of a check of the snapshots could expire during a long poll. */
    private List<Due> findDue(MessageStore store, long now, Due after) {
        checkSnapshots(store);
        List<Due> due = store.findDue(now, after, PAGE.get());
        this.snapshotCheckWanted |= !due.isEmpty();
        return due;
    }

    /** A server may deny access to its statistics, which must not stop the delivery. */
    private void checkSnapshots(MessageStore store) {
        try {
            if ((this.snapshotCheckWanted || store.longSnapshot() != null) && Time.hasPassed(this.nextSnapshotCheck)) {
                this.snapshotCheckWanted = false;
                long begin = Time.nanos();
                store.checkSnapshots();
                // A slow check must not take most of the poll's time.
                Duration duration = Time.since(begin);
                this.nextSnapshotCheck = Time.after((duration.compareTo(DueWork.INTERVAL.multipliedBy(2)) > 0)
                        ? duration.multipliedBy(5) : DueWork.INTERVAL.multipliedBy(2).dividedBy(3));
            }
        }
        catch (RuntimeException ex) {
            this.nextSnapshotCheck = Time.nanos() + SNAPSHOT_RETRY;
            log.debug("Failed to look for long snapshots; will retry.", ex);
        }
    }

    private void findReceivers(MessageStore store, long now) {
        this.attempts.logRepeatedFailures();
        this.limits.startDispatchers();
        resume(store, now);
        int finished = this.queue.takeFinishedCount();
        this.snapshotCheckWanted |= finished > 0;
        if (!isUnchanged(store, now, finished) && !this.head.equals(Due.START)) {
            advanceSweep(store, now, finished);
        }
        Census.Pass all = this.head.equals(Due.START) ? new Census.Pass() : null;
        for (int page = 0; page < MAX_PAGES.get(); page++) {
            List<Due> due = findDue(store, now, this.head);
            boolean few = page == 0 && isFew(due);
            // A new dispatcher needs the lanes that the sweep has not reached yet.
            route(due, now, (all != null) ? all::add : (flow, _) -> this.census.addToSweep(flow, Census.Count.NONE))
                .forEach(few ? this.queue::addFresh : this.queue::addToBacklog);
            this.head = (due.isEmpty() || few && this.head.equals(Due.START)) ? this.head : due.getLast();
            if (due.size() < PAGE.get()) {
                break;
            }
        }
        Optional.ofNullable(all).ifPresent(this.census::publish);
    }

    /** Return whether the first page of a poll shows no backlog. */
    private static boolean isFew(List<Due> page) {
        return page.size() <= PAGE.get() / 50;
    }

    /**
     * Continue with the lanes whose pause has ended, because the sweep may be far from
     * them.
     */
    private void resume(MessageStore store, long now) {
        MessagePauses pauses = this.inboxes.pauses();
        // Health and the dashboard show the last result.
        if (!pauses.known().isEmpty() || this.backlog.due() > 0) {
            pauses.current();
        }
        Predicate<Flow> held = this.paused.isEmpty() ? (_) -> true : pauses.check();
        long end = Time.after(DueWork.INTERVAL.dividedBy(2));
        for (Flow flow : this.paused.stream().filter(held.negate()).toList()) {
            if (Time.hasPassed(end)) {
                return;
            }
            store.readLanes(List.of(new MessageStore.LaneRange(flow.lane(), -1, PAGE.get())))
                .getFirst()
                .stream()
                .filter((message) -> Lane.timeOf(message.position()) <= now)
                .map(MessageStore.InLane::receiver)
                .distinct()
                .filter(this.responsible)
                .forEach(this.queue::addToBacklog);
            this.paused.remove(flow);
        }
    }

    private Object pauseRules() {
        return List.of(this.inboxes.pauses().known(), this.limits.current());
    }

    /** Check one page in place of the sweep, unless many deliveries need a faster one. */
    private boolean isUnchanged(MessageStore store, long now, int finished) {
        PausedBacklog known = this.unchanged;
        this.unchanged = null;
        if (known == null || finished > PAGE.get() / 20 || !known.rules().equals(pauseRules())) {
            return false;
        }
        checkSnapshots(store);
        PausedBacklog.Page page = known.pages().get(Math.floorMod(this.polls, known.pages().size()));
        if (store.checksumOfDue(now, page.after(), PAGE.get()) == page.checksum()
                && page.types().equals(typesOfChildren(page.types().keySet().stream()))) {
            this.unchanged = known;
            return true;
        }
        // The new sweep may take long to reach this page.
        route(findDue(store, now, page.after()), now, (_, _) -> {
        }).forEach(this.queue::addToBacklog);
        return false;
    }

    /** Record a page of the sweep before the sweep's position advances. */
    private void recordIfPaused(List<Due> page) {
        MessagePauses pauses = this.inboxes.pauses();
        if (this.sweep.equals(Due.START)) {
            this.pausedSoFar = (pauses.known().isEmpty() || isFew(page)) ? null
                    : new PausedBacklog(pauseRules(), List.of());
        }
        // A type that changes during the check must not be recorded as paused.
        Map<ChildKey, String> types = typesOfChildren(page.stream().map(Due::receiver).distinct());
        if (this.pausedSoFar != null && page.stream().map(this::flowOf).allMatch(pauses.check())) {
            long checksum = page.stream().mapToLong((one) -> one.readyAt() + one.sequence()).sum();
            this.pausedSoFar = this.pausedSoFar.with(new PausedBacklog.Page(this.sweep, page.size(), checksum, types));
            this.unchanged = (page.size() < PAGE.get()) ? this.pausedSoFar : null;
        }
        else {
            this.pausedSoFar = null;
        }
    }

    /** An entity's type is a part of its key, but a child's type can change. */
    private Map<ChildKey, String> typesOfChildren(Stream<ChildKey> keys) {
        return keys.filter((key) -> !EntityKeys.isEntity(key))
            .collect(Collectors.toMap((key) -> key, this.inboxes::typeOf));
    }

    private Flow flowOf(Due message) {
        return new Flow(this.inboxes.typeOf(message.receiver()), message.lane());
    }

    /** Read one page, or enough to move twice as fast as the deliveries. */
    private void advanceSweep(MessageStore store, long now, int finished) {
        long wanted = 2L * finished;
        for (int page = 0; page < MAX_PAGES.get(); page++) {
            this.sweepEnd = this.sweep.equals(Due.START) ? now : this.sweepEnd;
            List<Due> due = findDue(store, this.sweepEnd, this.sweep);
            List<ChildKey> own = route(due, now, this.census::addToSweep);
            own.forEach(this.queue::addToBacklog);
            recordIfPaused(due);
            this.head = (this.sweep.equals(Due.START) && isFew(due)) ? Due.START : this.head;
            this.sweep = (due.size() < PAGE.get()) ? Due.START : due.getLast();

            if (due.size() < PAGE.get()) {
                this.census.endSweep();
            }
            // A page of stuck messages counts too, so that other traffic does not cause a
            // full scan each time.
            wanted -= Math.max(own.size(), Math.ceilDiv(PAGE.get(), 10));
            if (due.size() < PAGE.get() || wanted <= 0) {
                return;
            }
        }
    }

    /**
     * Count a page, pass its limited messages to their dispatchers, and return this
     * member's other receivers that can continue.
     */
    private List<ChildKey> route(List<Due> page, long now, BiConsumer<Flow, Census.Count> counter) {
        page.stream()
            .collect(Collectors.groupingBy(Due::receiver, Collectors.counting()))
            .forEach(this.backlogLimit::found);
        ClusterLimits current = this.limits.current();
        Map<String, List<Due>> limited = new HashMap<>();
        Set<ChildKey> others = new LinkedHashSet<>();

        Supplier<Predicate<Flow>> held = SingletonSupplier.of(this.inboxes.pauses()::check)::obtain;
        for (Due message : page) {
            Flow flow = flowOf(message);
            counter.accept(flow, new Census.Count(1, message.readyAt()));
            if (message.retryAt() > now) {
                continue;
            }
            LimitMessage.Limit limit = current.byType().get(flow.type());
            if (limit != null) {
                limited.computeIfAbsent(limit.name(), (_) -> new ArrayList<>()).add(message);
            }
            else if (!held.get().test(flow)) {
                others.add(message.receiver());
            }
            else if (this.paused.size() < Census.MAX_FLOWS) {
                this.paused.add(flow);
            }
        }
        limited.forEach(this.limits::found);
        return others.stream().filter(this.responsible).toList();
    }

}
