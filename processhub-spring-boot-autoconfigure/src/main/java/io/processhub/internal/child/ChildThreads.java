package io.processhub.internal.child;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.Role;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.FailureText;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.state.CheckpointCounts;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Starts and stops incarnations on behalf of the coordinator, and reports children that
 * do not end within their grace period.
 */
public final class ChildThreads {

    private static final Logger log = EscapingLogger.of(ChildThreads.class);

    /**
     * The delay before a stopping child is first checked. Most children end within it.
     */
    private static final Duration MOMENT = Duration.ofMillis(100);

    private static final Duration RECHECK = Duration.ofMillis(500);

    private final ChildHost host;

    private final ChildHost children;

    private final PrewarmedBeans preparations;

    private final Predicate<ChildKey> claimed;

    private final Map<ChildKey, Incarnation> running = new ConcurrentHashMap<>();

    /** The children that are still running after their grace period. */
    private final Set<ChildKey> stuck = ConcurrentHashMap.newKeySet();

    private final ScheduledThreadPoolExecutor watch;

    private final CarrierStarvationDetector hogs = new CarrierStarvationDetector(
            (action) -> this.running.values().forEach((incarnation) -> incarnation.forEachThread(action)));

    /**
     * Create an instance without children.
     * @param claimed whether the registry shows a claim of this member for a child;
     * called from any thread
     */
    public ChildThreads(ChildHost host, Predicate<ChildKey> claimed) {
        this.claimed = claimed;
        this.host = host;
        this.children = host.with(this::hear);
        this.preparations = new PrewarmedBeans(host.types(), host.checkpoints().bytes(), host.signals(),
                host.monitor());
        this.watch = new ScheduledThreadPoolExecutor(1, Threads.platform("processhub-" + host.hubId() + "-watch"));
    }

    /** Create a child's bean in advance of its migration to this member. */
    public void prepare(Effect.PrepareChild prepare) {
        this.preparations.prepare(prepare.spec());
    }

    /** Destroy the prepared bean of a child whose migration was canceled. */
    public void discard(ChildKey key) {
        this.preparations.discard(key);
    }

    public void start(Effect.StartChild start) {
        try {
            Incarnation incarnation = new Incarnation(start, this.children, this.preparations, this.claimed);
            this.running.put(start.spec().key(), incarnation);
            incarnation.start();
        }
        catch (RuntimeException | Error ex) {
            // Without this signal the coordinator would consider the child running.
            hear(new CoordinatorInput.ChildExited(start.spec().key(), start.claim().epoch(),
                    start.claim().incarnation(), new ExitReason.Failed(FailureText.of(ex))));
            throw ex;
        }
        log.debug("Started child {} (epoch {}, incarnation {}).", start.spec().key(), start.claim().epoch(),
                start.claim().incarnation());
    }

    /** Pass a signal to the coordinator. Usually called on the child's own thread. */
    private void hear(CoordinatorInput signal) {
        if (signal instanceof CoordinatorInput.ChildExited exited) {
            this.running.remove(exited.key());
            this.stuck.remove(exited.key());
        }
        this.host.signals().accept(signal);
    }

    public void stop(Effect.StopChild stop) {
        Incarnation incarnation = find(stop.key(), stop.epoch(), stop.incarnation());
        if (incarnation != null) {
            incarnation.stop(stop.orderly());
            watch(incarnation, Incarnation::isAlive, stop.epoch());
        }
    }

    public void follow(Effect.ChangeClaim change) {
        Incarnation incarnation = find(change.key(), change.epoch(), change.incarnation());
        if (incarnation != null) {
            incarnation.claim().follow(change.claim());
            log.debug("Child {} is now {} (epoch {}).", change.key(), change.claim().role(), change.claim().epoch());
        }
    }

    /**
     * Arrange for a duplicate incarnation to offer its state to the surviving instance
     * when it ends.
     */
    public void offerState(Effect.OfferState offer) {
        Incarnation incarnation = find(offer.key(), offer.epoch(), offer.incarnation());
        if (incarnation != null) {
            incarnation.offerState();
        }
    }

    /** Pause an incarnation so that the child can move. */
    public void freeze(Effect.FreezeChild freeze) {
        Incarnation incarnation = find(freeze.key(), freeze.epoch(), freeze.incarnation());
        if (incarnation != null) {
            incarnation.freezing()
                .begin(freeze,
                        () -> watch(incarnation, (frozen) -> frozen.freezing().isPending(freeze), freeze.epoch()));
        }
    }

    private @Nullable Incarnation find(ChildKey key, long epoch, int number) {
        Incarnation incarnation = this.running.get(key);
        return (incarnation != null && incarnation.is(epoch, number)) ? incarnation : null;
    }

    /** Extend the member's lease, which allows children to run until the given time. */
    public void renewed(Instant until) {
        this.host.lease().renew(until);
    }

    /**
     * Set an individual child's deadline, which applies in addition to the member's
     * lease.
     */
    public void limit(Effect.Limit limit) {
        Incarnation incarnation = this.running.get(limit.key());
        if (incarnation != null) {
            incarnation.claim().limit(limit.epoch(), limit.until());
        }
    }

    /**
     * Schedule the check for a stuck child. A weak reference is used so that the
     * scheduled task does not retain an ended incarnation and its state.
     */
    private void watch(Incarnation incarnation, Predicate<Incarnation> stuck, long epoch) {
        Duration shutdown = incarnation.context().spec().shutdown();
        watch(new WeakReference<>(incarnation), stuck, epoch, (shutdown.compareTo(MOMENT) > 0) ? shutdown : MOMENT,
                MOMENT);
    }

    /** Check repeatedly, because the child may close the application at any time. */
    private void watch(WeakReference<Incarnation> watched, Predicate<Incarnation> stuck, long epoch, Duration left,
            Duration interval) {
        if (left.compareTo(interval) <= 0) {
            this.watch.schedule(() -> reportIfStuck(watched.get(), stuck, epoch), left.toNanos(), TimeUnit.NANOSECONDS);
            return;
        }
        this.watch.schedule(() -> {
            Incarnation incarnation = watched.get();
            if (incarnation != null && stuck.test(incarnation) && !isOver(incarnation)) {
                watch(watched, stuck, epoch, left.minus(interval), RECHECK);
            }
        }, interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Return whether the incarnation has ended. During shutdown, an incarnation whose own
     * thread is closing the application is ended here, because it cannot return.
     */
    private boolean isOver(@Nullable Incarnation incarnation) {
        return incarnation == null || !incarnation.isAlive()
                || this.host.leaving().isUnderWay() && incarnation.endsIfExiting();
    }

    private void reportIfStuck(@Nullable Incarnation incarnation, Predicate<Incarnation> stuck, long epoch) {
        if (incarnation != null && stuck.test(incarnation) && !isOver(incarnation)) {
            String stack = incarnation.stack();
            log.warn(
                    "Child {} is still running {} after it was asked to stop, and keeps its claim until it ends."
                    + " Make sure that it returns when it is interrupted:\n"
                            + stack,
                    incarnation.key(), incarnation.context().spec().shutdown());
            this.stuck.add(incarnation.key());
            if (!this.running.containsKey(incarnation.key())) {
                this.stuck.remove(incarnation.key());
            }
            this.host.signals()
                .accept(new CoordinatorInput.ChildStuck(incarnation.key(), epoch, incarnation.number(), stack));
        }
    }

    /**
     * Return a child's mailbox, or {@code null} if the child does not run on this member.
     * May be called from any thread.
     * @param standingBy whether to include a standby replica
     */
    public @Nullable ChildMailbox mailbox(ChildKey key, boolean standingBy) {
        Incarnation incarnation = this.running.get(key);
        return (incarnation == null || incarnation.context().role() == Role.PASSIVE && !standingBy) ? null
                : incarnation.mailbox();
    }

    /**
     * Return the stack traces of the children that occupy a carrier thread for too long.
     */
    public Map<ChildKey, String> hogs() {
        return this.hogs.found();
    }

    /** Return the monitor of the children's calls and callbacks. */
    public ExecutionMonitor monitor() {
        return this.host.monitor();
    }

    /** Return the checkpoint statistics of this member. */
    public CheckpointCounts checkpoints() {
        return this.host.checkpoints().counts();
    }

    /**
     * Return the children whose incarnations have not ended. May be called from any
     * thread.
     */
    public Set<ChildKey> alive() {
        return Set.copyOf(this.running.keySet());
    }

    /** Return whether this member is leaving and has no children left. */
    public boolean isDrained() {
        return this.running.isEmpty() && this.host.leaving().isUnderWay();
    }

    /**
     * Return whether a child has an incarnation on this member. May be called from any
     * thread.
     */
    public boolean isAlive(ChildKey key) {
        return this.running.containsKey(key);
    }

    /**
     * Return whether a child is still running after its grace period. May be called from
     * any thread.
     */
    public boolean isStuck(ChildKey key) {
        return this.stuck.contains(key);
    }

    /** Interrupt all children without waiting for them. May be called from any thread. */
    public void interruptAll() {
        this.running.values().forEach(Incarnation::interrupt);
    }

    /** Start monitoring the children's threads. */
    public void open() {
        VirtualThreadSchedulerTuner.OF_JVM.add(this.hogs);
        VirtualThreadSchedulerTuner.OF_JVM.add(this.host.monitor());
        if (!this.host.monitor().settings().addCarriers()) {
            VirtualThreadSchedulerTuner.OF_JVM.veto(this);
        }
    }

    public void close() {
        VirtualThreadSchedulerTuner.OF_JVM.remove(this.hogs);
        VirtualThreadSchedulerTuner.OF_JVM.remove(this.host.monitor());
        VirtualThreadSchedulerTuner.OF_JVM.withdrawVeto(this);
        this.watch.shutdownNow();
        this.preparations.close();
    }

}
