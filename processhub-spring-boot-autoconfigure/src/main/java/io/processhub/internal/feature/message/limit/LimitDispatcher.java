package io.processhub.internal.feature.message.limit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.internal.core.protocol.LimitMessage;
import io.processhub.internal.core.protocol.LimitMessage.Limit;
import io.processhub.internal.core.protocol.LimitMessage.TurnState;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.slf4j.Logger;

/**
 * Executes the decisions of one limit's {@link FairQueue}: it reads lanes, and offers
 * turns to the receivers' members. It serves one {@link ClusterLimits}, and is replaced
 * when that changes. Thread-safe; only its own thread blocks.
 */
final class LimitDispatcher {

    private static final Logger log = EscapingLogger.of(LimitDispatcher.class);

    /** How long an overloaded member is passed over, unless one of its turns ends. */
    private static final Duration OVERLOAD = Duration.ofMillis(50);

    /** A member reports each of its turns every second. */
    private static final Duration SILENCE = Duration.ofSeconds(3);

    private static final long RETRY = Duration.ofMillis(500).toNanos();

    /** A report for an earlier dispatcher must not match a turn of this one. */
    private final AtomicLong numbers = new AtomicLong(ThreadLocalRandom.current().nextLong());

    private final Limit limit;

    private final ClusterLimits cluster;

    private final Members members;

    private final Lanes lanes;

    private final FairQueue queue;

    private final Map<Long, OpenTurn> turns = new HashMap<>();

    /**
     * Until when each silent or overloaded member gets no offers, so that it delays no
     * other.
     */
    private final Map<MemberId, Long> unavailable = new HashMap<>();

    private final OfferTimeouts timeouts = new OfferTimeouts();

    private long nextExpiry = Time.nanos();

    private final Semaphore events = new Semaphore(0);

    private final LogThrottle warnings = new LogThrottle(log);

    private boolean running;

    private volatile boolean closed;

    private record OpenTurn(ChildKey receiver, MemberId member, long deadline) {

        /**
         * Reports travel in batches, so a slow network lengthens the gaps between them.
         */
        OpenTurn confirmed(Duration timeout) {
            return new OpenTurn(this.receiver, this.member, Time.after(Collections.max(List.of(SILENCE, timeout))));
        }

    }

    LimitDispatcher(Limit limit, ClusterLimits cluster, Members members, Lanes lanes) {
        this.limit = limit;
        this.cluster = cluster;
        this.members = members;
        this.lanes = lanes;
        this.queue = new FairQueue(limit, FairQueue.MAX_LANES, Time.nanos());
    }

    void hint(LimitMessage.Hint hint) {
        Flow flow = new Flow(hint.type(), Lane.parse(hint.lane()));
        ChildKey receiver = hint.receiver();
        long millis = this.lanes.now();
        synchronized (this) {
            if (receiver != null) {
                this.queue.found(flow, hint.time(), receiver, true, Time.nanos(), millis);
            }
            else {
                this.queue.written(flow, hint.time(), Time.nanos(), millis);
            }
            wake();
        }
    }

    /**
     * Record messages that polling has found, in random order, because only some may be
     * retried.
     */
    void found(List<MessageStore.Due> page) {
        List<MessageStore.Due> shuffled = new ArrayList<>(page);
        Collections.shuffle(shuffled, ThreadLocalRandom.current());
        long millis = this.lanes.now();
        synchronized (this) {
            long now = Time.nanos();
            for (MessageStore.Due due : shuffled) {
                this.queue.found(new Flow(this.lanes.typeOf(due.receiver()), due.lane()),
                        Math.max(due.readyAt(), due.retryAt()), due.receiver(), false, now, millis);
            }
            wake();
        }
    }

    void report(LimitMessage.TurnReport report) {
        long millis = this.lanes.now();
        synchronized (this) {
            if (report.state() == TurnState.OVERLOADED) {
                this.unavailable.put(report.member(), Time.after(OVERLOAD));
            }
            else {
                this.unavailable.remove(report.member());
            }
            OpenTurn turn = this.turns.remove(report.turn());
            this.timeouts.reported(report.member(), report.turn(), Time.nanos());
            if (turn != null) {
                if (!report.state().hasEnded()) {
                    this.turns.put(report.turn(), turn.confirmed(this.timeouts.of(turn.member())));
                }
                this.queue.report(turn.receiver(), report.state(), Time.nanos(), millis);
                wake();
            }
        }
    }

    private void wake() {
        this.events.release();
        if (!this.running && !this.closed) {
            Threads.virtual("processhub-dispatcher").start(this::run);
            this.running = true;
        }
    }

    void close() {
        this.closed = true;
        this.events.release();
    }

    private void run() {
        try {
            while (continues()) {
                this.events.drainPermits();
                var _ = this.events.tryAcquire(stepOrReport(), TimeUnit.NANOSECONDS);
            }
        }
        catch (InterruptedException ex) {
            // Not expected: the hub never interrupts this thread.
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean continues() {
        this.running = !this.closed && !this.queue.isEmpty();
        return this.running;
    }

    private synchronized boolean hasDueMessages() {
        return this.queue.hasDueMessages();
    }

    private long stepOrReport() {
        try {
            return this.members.view().isReady() ? step() : RETRY;
        }
        catch (RuntimeException | Error ex) {
            if (!this.closed) {
                this.warnings.warn("", "Failed to read the messages under the limit '{}'; will retry: {}",
                        this.limit.name(), FailureText.withRoot(ex));
            }
            // Events must not shorten the delay.
            LockSupport.parkNanos(RETRY);
            return 0;
        }
    }

    /** Execute one step, and return the nanoseconds until the next one. */
    private long step() {
        // The members check the pauses again, so an idle queue need not read them.
        Predicate<Flow> paused = this.lanes.paused(this.limit.name(), hasDueMessages());
        long millis = this.lanes.now();
        if (hasDueMessages()
                && this.limit.types().stream().allMatch((type) -> paused.test(new Flow(type, Lane.NONE)))) {
            return RETRY / 2;
        }
        FairQueue.Decision step;
        long recheck;
        synchronized (this) {
            expire(millis);
            recheck = !this.unavailable.isEmpty() ? OVERLOAD.toNanos()
                    : !this.turns.isEmpty() ? OfferTimeouts.MINIMUM.toNanos() / 2 : Long.MAX_VALUE;
            step = this.unavailable.keySet().containsAll(this.cluster.nodes().keySet()) ? new FairQueue.Wait(recheck)
                    : this.queue.next(paused,
                            (receiver) -> !this.unavailable.isEmpty()
                                    && this.unavailable.containsKey(this.members.view().responsibleFor(receiver)),
                            Time.nanos(), millis);
        }
        switch (step) {
            case FairQueue.Read read -> read(read);
            case FairQueue.Offer offer -> offer(offer);
            case FairQueue.Wait(long nanos) -> {
                return Math.min(nanos, recheck);
            }
        }
        return 0;
    }

    /**
     * End the turns of silent members. Their permits still count, and a later offer joins
     * them.
     */
    private void expire(long millis) {
        this.unavailable.values().removeIf(Time::hasPassed);
        if (Time.hasPassed(this.nextExpiry)) {
            this.nextExpiry = Time.after(Job.TICK);
            for (var all = this.turns.values().iterator(); all.hasNext();) {
                OpenTurn turn = all.next();
                if (Time.hasPassed(turn.deadline())) {
                    all.remove();
                    this.unavailable.put(turn.member(), Time.after(SILENCE));
                    this.queue.report(turn.receiver(), TurnState.OVERLOADED, Time.nanos(), millis);
                }
            }
        }
    }

    private void read(FairQueue.Read first) {
        List<FairQueue.Read> reads;
        synchronized (this) {
            reads = this.queue.batchOf(first);
        }
        List<List<MessageStore.InLane>> pages = null;
        try {
            pages = this.lanes.store()
                .readLanes(reads.stream()
                    .map((read) -> new MessageStore.LaneRange(read.flow().lane(), read.after(), read.limit()))
                    .toList());
        }
        finally {
            synchronized (this) {
                for (int i = 0; i < reads.size(); i++) {
                    FairQueue.Read read = reads.get(i);
                    this.queue.read(read, (pages != null) ? pages.get(i) : null,
                            (receiver) -> this.lanes.typeOf(receiver).equals(read.flow().type()), Time.nanos());
                }
            }
        }
    }

    private void offer(FairQueue.Offer offer) {
        long number = this.numbers.incrementAndGet();
        long millis = this.lanes.now();
        MemberId holder = this.members.view().responsibleFor(offer.receiver());
        String node = this.cluster.nodes().get(holder);
        synchronized (this) {
            if (holder == null || node == null) {
                // The holder is lost, and will be replaced.
                this.queue.report(offer.receiver(), TurnState.LATER, Time.nanos(), millis);
                return;
            }
            Duration timeout = this.timeouts.offered(holder, number, Time.nanos());
            this.turns.put(number, new OpenTurn(offer.receiver(), holder, Time.after(timeout)));
        }
        this.members.cluster()
            .send(node,
                    new LimitMessage.TurnOffer(Objects.requireNonNull(this.cluster.nodes().get(this.members.self())),
                            number, offer.receiver(), offer.flow().lane().value()));
    }

}
