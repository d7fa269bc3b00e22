package io.processhub.internal.execution.child;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.status.ChildHistory;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.execution.mailbox.RunningWork;
import io.processhub.internal.execution.monitor.CarrierStarvationDetector;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.monitor.RunJournal;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.RunningClock;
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
    private static final Duration FIRST_CHECK_DELAY = Duration.ofMillis(100);

    private static final Duration RECHECK = Duration.ofMillis(500);

    private final ChildHost host;

    private final ChildHost children;

    private final PrewarmedBeans prewarmedBeans;

    private final Predicate<ChildKey> claimed;

    private final Map<ChildKey, Incarnation> running = new ConcurrentHashMap<>();

    /** The entities that run within ranges. No periodic work visits them. */
    private final Map<ChildKey, Incarnation> inRanges = new ConcurrentHashMap<>();

    private volatile boolean interrupted;

    /** The children that are still running after their grace period. */
    private final Set<ChildKey> stuck = ConcurrentHashMap.newKeySet();

    private final Scheduler scheduler;

    private final RunJournal journal = new RunJournal();

    private final CarrierStarvationDetector carrierStarvation = new CarrierStarvationDetector(this::forEachThread);

    /**
     * Create an instance without children.
     * @param claimed tests whether the registry shows that this member has claimed a
     * child; called from any thread
     */
    public ChildThreads(ChildHost host, Scheduler scheduler, Predicate<ChildKey> claimed) {
        this.claimed = claimed;
        this.host = host;
        this.children = host.with(this::onSignal);
        this.prewarmedBeans = new PrewarmedBeans(host.types(), host.checkpoints().bytes(), host::signal,
                host.monitor());
        this.scheduler = scheduler;
    }

    /** Create a child's bean in advance of its migration to this member. */
    public void prepare(Effect.PrepareChild prepare) {
        this.prewarmedBeans.prepare(prepare.spec(), this.host.checkpoints().store().database());
    }

    /** Destroy the prepared bean of a child whose migration was canceled. */
    public void discard(ChildKey key) {
        this.prewarmedBeans.discard(key);
    }

    private void forEachThread(BiConsumer<ChildKey, Thread> action) {
        this.running.forEach((key, incarnation) -> action.accept(key, incarnation.thread()));
        monitor().forEachThread(action);
    }

    public ChildHost host() {
        return this.host;
    }

    /**
     * Return the host for the entities of one range, which report to that range instead
     * of the coordinator.
     * @param deletions see {@link ChildHost.Supervisor#deletions()}
     */
    public ChildHost hostOfRange(Consumer<CoordinatorInput> range, Deletions deletions, RunningWork work) {
        return this.host.under(new ChildHost.Supervisor((signal) -> {
            CoordinatorInput report = withFailedActivation(signal);
            removeIfExited(signal, this.inRanges);
            range.accept(report);
        }, new LeaseDeadline(this.host.lease()), deletions, (_) -> work));
    }

    /**
     * Only a range learns of a failed activation. The coordinator would restart the
     * entity indefinitely.
     */
    private CoordinatorInput withFailedActivation(CoordinatorInput signal) {
        if (signal instanceof CoordinatorInput.ChildExited exited) {
            Incarnation entity = this.inRanges.get(exited.key());
            if (entity != null && entity.hasFailedToActivate()) {
                return new CoordinatorInput.ChildExited(exited.key(), exited.epoch(), exited.incarnation(),
                        new ExitReason.Failed("the entity could not be activated"));
            }
        }
        return signal;
    }

    public void startInRange(Effect.StartChild start, ChildHost range) {
        start(start, range, this.inRanges);
        if (this.interrupted) {
            Optional.ofNullable(find(start.spec().key())).ifPresent(Incarnation::interrupt);
        }
    }

    public void start(Effect.StartChild start) {
        start(start, this.children, this.running);
    }

    private void start(Effect.StartChild start, ChildHost owner, Map<ChildKey, Incarnation> incarnations) {
        try {
            Incarnation incarnation = new Incarnation(start, owner, this.prewarmedBeans, this.claimed);
            incarnations.put(start.spec().key(), incarnation);
            incarnation.start();
        }
        catch (RuntimeException | Error ex) {
            // Report the failed start, because the coordinator would otherwise consider
            // the child running.
            owner.signal(new CoordinatorInput.ChildExited(start.spec().key(), start.claim().epoch(),
                    start.claim().incarnation(), new ExitReason.Failed(FailureText.of(ex))));
            throw ex;
        }
        log.debug("Started child {} (epoch {}, incarnation {}).", start.spec().key(), start.claim().epoch(),
                start.claim().incarnation());
    }

    /** Pass a signal to the coordinator. Usually called on the child's own thread. */
    private void onSignal(CoordinatorInput signal) {
        removeIfExited(signal, this.running);
        this.host.signal(signal);
    }

    private void removeIfExited(CoordinatorInput signal, Map<ChildKey, Incarnation> incarnations) {
        if (signal instanceof CoordinatorInput.ChildExited exited) {
            incarnations.remove(exited.key());
            this.stuck.remove(exited.key());
        }
    }

    public void stop(Effect.StopChild stop) {
        findTarget(stop).ifPresent((incarnation) -> {
            incarnation.stop(stop.orderly());
            watch(incarnation, Incarnation::isAlive, stop.epoch());
        });
    }

    public void changeClaim(Effect.ChangeClaim change) {
        findTarget(change).ifPresent((incarnation) -> {
            incarnation.claim().changeClaim(change.claim());
            log.debug("Child {} is now {} (epoch {}).", change.key(), change.claim().role(), change.claim().epoch());
        });
    }

    /**
     * Make a child export its state when it ends. The child also runs on another member,
     * which merges that state.
     */
    public void offerState(Effect.OfferState offer) {
        findTarget(offer).ifPresent(Incarnation::offerState);
    }

    public void awaitWork(Effect.AwaitWork await) {
        findTarget(await).ifPresent((incarnation) -> incarnation.work()
            .await(() -> this.host
                .signal(new CoordinatorInput.WorkEnded(await.key(), await.epoch(), await.incarnation()))));
    }

    public void resumeWork(Effect.ResumeWork resume) {
        findTarget(resume).ifPresent((incarnation) -> incarnation.work().resume(resume.stays()));
    }

    /** Pause an incarnation so that the child can move. */
    public void freeze(Effect.FreezeChild freeze) {
        findTarget(freeze).ifPresent((incarnation) -> incarnation.freezing()
            .begin(freeze, () -> watch(incarnation, (frozen) -> frozen.freezing().isPending(freeze), freeze.epoch())));
    }

    private @Nullable Incarnation find(ChildKey key) {
        Incarnation entity = this.inRanges.get(key);
        return (entity != null) ? entity : this.running.get(key);
    }

    private Optional<Incarnation> findTarget(Effect.ForInstance effect) {
        return Optional.ofNullable(find(effect.key()))
            .filter((incarnation) -> incarnation.is(effect.epoch(), effect.incarnation()));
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
        // A call is interrupted only when the grace period ends, and needs time to
        // return.
        Duration shutdown = incarnation.context()
            .spec()
            .shutdown()
            .plus(incarnation.mailbox().isExecuting() ? RECHECK : Duration.ZERO);
        watch(new WeakReference<>(incarnation), stuck, epoch,
                (shutdown.compareTo(FIRST_CHECK_DELAY) > 0) ? shutdown : FIRST_CHECK_DELAY, FIRST_CHECK_DELAY);
    }

    /**
     * Poll a stopping child until its grace period ends. A single check at the end is not
     * enough, because the child may start closing the application at any time, and must
     * then be cleaned up.
     */
    private void watch(WeakReference<Incarnation> watched, Predicate<Incarnation> stuck, long epoch, Duration left,
            Duration interval) {
        if (left.compareTo(interval) <= 0) {
            this.scheduler.after(left, () -> reportIfStuck(watched.get(), stuck, epoch));
            return;
        }
        this.scheduler.after(interval, () -> {
            Incarnation incarnation = watched.get();
            if (incarnation != null && stuck.test(incarnation) && !hasEnded(incarnation)) {
                watch(watched, stuck, epoch, left.minus(interval), RECHECK);
            }
        });
    }

    /**
     * Return whether the incarnation has ended. If the child's own thread is closing the
     * application, that thread cannot return until the shutdown completes. This method
     * then ends the incarnation on its behalf.
     */
    private boolean hasEnded(@Nullable Incarnation incarnation) {
        return incarnation == null || !incarnation.isAlive()
                || this.host.member().shutdownFlag().isShuttingDown() && incarnation.endsIfExiting();
    }

    private void reportIfStuck(@Nullable Incarnation incarnation, Predicate<Incarnation> stuck, long epoch) {
        if (incarnation != null && stuck.test(incarnation) && !hasEnded(incarnation)) {
            String stack = incarnation.stack();
            if (monitor().failures()
                .isFirst(incarnation.key(), incarnation.type(), "did not end after they were asked to stop", stack,
                        "it keeps its claim until it ends")) {
                log.warn(
                        "Child {} is still running {} ms after it was asked to stop, and keeps its claim until it ends."
                                + " Make sure that it returns when it is interrupted:\n" + stack,
                        incarnation.key(), incarnation.context().spec().shutdown().toMillis());
            }
            this.stuck.add(incarnation.key());
            if (!isAlive(incarnation.key())) {
                this.stuck.remove(incarnation.key());
            }
            incarnation.host()
                .signal(new CoordinatorInput.ChildStuck(incarnation.key(), epoch, incarnation.number(), stack));
        }
    }

    /**
     * Return a child's mailbox, or {@code null} if the child does not run on this member.
     * May be called from any thread.
     * @param standingBy whether to include a standby replica
     */
    public @Nullable ChildMailbox mailbox(ChildKey key, boolean standingBy) {
        Incarnation incarnation = find(key);
        return (incarnation == null || !incarnation.hasActiveRole() && !standingBy) ? null : incarnation.mailbox();
    }

    public RunJournal journal() {
        return this.journal;
    }

    /** Describe the runs of children on this member. May be called from any thread. */
    public List<ChildHistory> histories(List<ChildKey> keys, int maxFailures) {
        return keys.stream()
            .map((key) -> this.journal.find(key,
                    Optional.ofNullable(find(key)).map(Incarnation::runningSince).orElse(0L),
                    Optional.ofNullable(find(key))
                        .map(Incarnation::heartbeats)
                        .map(HeartbeatWatch::lastHeartbeat)
                        .orElse(0L),
                    maxFailures))
            .toList();
    }

    /** Return the job that times out the children that send no heartbeats. */
    public Job heartbeatCheck() {
        RunningClock clock = new RunningClock(Job.TICK.multipliedBy(3));
        AtomicLong lastCheck = new AtomicLong();
        AtomicBoolean carrierWasFree = new AtomicBoolean(true);
        return Job.every(Job.TICK.multipliedBy(2), "check the heartbeats of children", () -> {
            long now = clock.nanos();
            long elapsed = now - lastCheck.getAndSet(now);
            if (carrierWasFree.getAndSet(false)) {
                Threads.virtual("processhub-carrier-free").start(() -> carrierWasFree.set(true));
                // A stream of quick writes by calls must not hide a main thread that
                // hangs.
                Set<ChildKey> waiting = StoreWait.childrenWaitingFor(Job.TICK);
                this.running.values()
                    .stream()
                    .filter((child) -> !waiting.contains(child.key()))
                    .map(Incarnation::heartbeats)
                    .filter(Objects::nonNull)
                    .forEach((heartbeats) -> heartbeats.check(elapsed));
            }
        });
    }

    public CarrierStarvationDetector carrierStarvation() {
        return this.carrierStarvation;
    }

    /**
     * Check that the store still has the state of a child's local instance. May block
     * briefly.
     */
    public CompletionStage<?> verifyState(ChildKey key) {
        Incarnation incarnation = find(key);
        return (incarnation != null) ? incarnation.claim().loader().verify() : CompletableFuture.allOf();
    }

    /** Return the monitor of the children's calls and callbacks. */
    public ExecutionMonitor monitor() {
        return this.host.monitor();
    }

    /**
     * Return the children whose incarnations have not ended. May be called from any
     * thread.
     */
    public Set<ChildKey> alive() {
        Set<ChildKey> keys = new HashSet<>(this.running.keySet());
        keys.addAll(keysInRanges());
        return keys;
    }

    /** Return the children that have running work. May be called from any thread. */
    public Set<ChildKey> busy() {
        return Stream.concat(this.running.values().stream(), this.inRanges.values().stream())
            .map(Incarnation::work)
            .distinct()
            .flatMap((work) -> work.children().stream())
            .collect(Collectors.toSet());
    }

    /** Return the children other than entities, as a live view. */
    public Set<ChildKey> keysWithRecords() {
        return Collections.unmodifiableSet(this.running.keySet());
    }

    /** Return the entities that run within ranges, as a live view. */
    public Set<ChildKey> keysInRanges() {
        return Collections.unmodifiableSet(this.inRanges.keySet());
    }

    /** Describe an entity that runs within a range on this member. */
    public @Nullable ChildRecord recordInRange(ChildKey key) {
        Incarnation entity = this.inRanges.get(key);
        return (entity != null) ? entity.toRecord(isStuck(key) ? Claim.State.STUCK : Claim.State.RUNNING) : null;
    }

    public List<ChildRecord> stuckInRanges() {
        return this.stuck.stream().map(this::recordInRange).flatMap(Stream::ofNullable).toList();
    }

    public int size() {
        return this.running.size() + this.inRanges.size();
    }

    /** Return whether this member is leaving and has no children left. */
    public boolean isDrained() {
        return size() == 0 && this.host.member().shutdownFlag().isShuttingDown();
    }

    /**
     * Return whether a child has an incarnation on this member. May be called from any
     * thread.
     */
    public boolean isAlive(ChildKey key) {
        return find(key) != null;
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
        this.interrupted = true;
        this.running.values().forEach(Incarnation::interrupt);
        this.inRanges.values().forEach(Incarnation::interrupt);
    }

    /**
     * Return whether {@link #interruptAll()} has been called, after which no entity may
     * be activated.
     */
    public boolean isInterrupted() {
        return this.interrupted;
    }

    public void close() {
        monitor().failures().logAll();
        this.prewarmedBeans.close();
    }

}
