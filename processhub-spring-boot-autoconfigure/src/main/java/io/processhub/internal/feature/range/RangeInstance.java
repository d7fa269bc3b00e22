package io.processhub.internal.feature.range;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.execution.child.ChildHost;
import io.processhub.internal.execution.child.ChildThreads;
import io.processhub.internal.execution.child.Deletions;
import io.processhub.internal.execution.entity.Reactivation;
import io.processhub.internal.execution.mailbox.RunningWork;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.support.background.BackgroundWork;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.CoalescingTasks;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Threads;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Executes the decisions of one {@link HostedRange}. Its inputs are queued and processed
 * by one thread at a time, so no method blocks. Thread-safe.
 */
final class RangeInstance {

    private static final Logger log = EscapingLogger.of(RangeInstance.class);

    private static final Threads THREADS = Threads.virtual("processhub-range");

    private final Effect.StartChild start;

    private final Environment environment;

    private final HostedRange range;

    private final RunningWork work;

    private final ChildHost host;

    private final @Nullable RememberedEntities remembered;

    private final CoalescingTasks<RememberedEntities> writes;

    private final Queue<Runnable> inputs = new ConcurrentLinkedQueue<>();

    private final AtomicInteger queued = new AtomicInteger();

    /** The requested stops that wait for the end of their entities. */
    private final Map<ChildKey, CompletableFuture<Boolean>> stops = new HashMap<>();

    private final ActivationRetries retries = new ActivationRetries();

    private final PacedClose closing;

    private final RangeDeletions deletions;

    private volatile int size;

    private volatile boolean open = true;

    private volatile boolean ended;

    /**
     * What all ranges of a member share.
     *
     * @param current whether this member's view can be trusted, which it cannot after a
     * long pause
     *
     */
    record Environment(ChildThreads threads, RangeRules rules, InstantSource clock, BooleanSupplier current,
            EntityEvents events, Reactivation reactivation, BackgroundWork background, Job maintenance) {
    }

    RangeInstance(Effect.StartChild start, @Nullable RangeInstance previous, Environment environment) {
        this.start = start;
        this.environment = environment;
        this.closing = new PacedClose(environment.background(), this::size);
        this.range = new HostedRange(start, (previous != null) ? previous.range : null, this::execute, this::report);
        this.work = environment.threads().host().supervisor().work().apply(type());
        ChildHost member = environment.threads().host();
        boolean uncalled = member.types().worksUncalled(type());
        this.deletions = new RangeDeletions((previous != null) ? previous.deletions : null, environment.clock(),
                member.lease()::isRequired, this::unlist);
        this.host = environment.threads()
            .hostOfRange(this::onSignal, uncalled ? this.deletions : Deletions.NONE, this.work);
        this.remembered = uncalled ? new RememberedEntities(this.host.checkpoints().store().memory(),
                new StateClaim(key(), start.startId(), start.claim().epoch())) : null;
        this.writes = new CoalescingTasks<>("processhub-range", this::write, (_, failure) -> log
            .debug("Failed to store the active entities of range {}; will retry.", key(), failure));
    }

    ChildKey key() {
        return this.start.spec().key();
    }

    String type() {
        return EntityRanges.entityType(this.start.spec());
    }

    int size() {
        return this.size;
    }

    boolean hasEnded() {
        return this.ended;
    }

    /** Return the entities that have running work. */
    Set<ChildKey> busy() {
        return this.work.children();
    }

    Set<ChildKey> remembered() {
        return (this.remembered != null) ? this.remembered.keys() : Set.of();
    }

    private Instant now() {
        return this.environment.clock().instant();
    }

    private boolean isEntitled() {
        return mayWriteList() && this.environment.rules().holds(key());
    }

    /** A range that is being stopped still has to record the last deletions. */
    private boolean mayWriteList() {
        return this.host.lease().isValid() && this.environment.rules().hasClaim(key())
                && this.environment.current().getAsBoolean() && !this.environment.threads().isInterrupted();
    }

    private boolean isLost() {
        return !this.environment.rules().holds(key()) || this.host.lease().isLimited();
    }

    /**
     * Queue an input.
     * @param inline whether the current thread holds no lock and may process it
     */
    private void post(boolean inline, Runnable input) {
        this.inputs.add(input);
        if (this.queued.getAndIncrement() == 0) {
            if (inline) {
                process();
            }
            else {
                THREADS.start(this::process);
            }
        }
    }

    private void process() {
        do {
            try {
                this.inputs.remove().run();
            }
            catch (RuntimeException | Error ex) {
                log.error("Failed to process an input of range {}; continuing with the next one.", key(), ex);
            }
            this.size = this.range.keys().size();
            this.open = this.range.isOpen();
            if (needsTicks()) {
                this.environment.maintenance().wake();
            }
        }
        while (this.queued.decrementAndGet() > 0);
    }

    /**
     * Activate an entity if that is possible now. The stage completes when it has a
     * mailbox, or has been declined.
     */
    CompletionStage<?> activate(ChildKey entity, boolean called) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        post(true, () -> {
            try {
                if (isEntitled() && !this.environment.threads().isAlive(entity)
                        && this.host.checkpoints().memory().hasRoom(this.environment.threads().keysInRanges().size())) {
                    this.deletions.activated(entity, called || this.remembered == null);
                    this.range.activate(entity);
                }
            }
            finally {
                done.complete(true);
            }
        });
        return done;
    }

    /**
     * Add an inactive entity to those that {@link #tick} activates, unless it has been
     * deleted. The result is {@code false} if this range cannot decide that now.
     */
    CompletionStage<Boolean> activateLater(ChildKey entity) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        post(true, () -> {
            boolean accepted = this.remembered != null && isEntitled() && this.range.isServing()
                    && !this.range.keys().contains(entity);
            if (accepted && !wasDeleted(entity)) {
                remember(entity, true);
            }
            done.complete(accepted);
        });
        return done;
    }

    /**
     * Passivate or restart an entity. The stage completes when its instance has ended.
     */
    CompletableFuture<?> stop(ChildKey entity, boolean restart) {
        CompletableFuture<CompletableFuture<?>> ending = new CompletableFuture<>();
        post(true, () -> {
            this.range.stop(entity, restart);
            ending.complete((!restart && this.range.keys().contains(entity))
                    ? this.stops.computeIfAbsent(entity, (_) -> new CompletableFuture<>()) : CompletableFuture.allOf());
        });
        return ending.thenCompose((end) -> end);
    }

    /** Execute an action of the coordinator, without occupying its thread. */
    void on(Effect.ForInstance effect) {
        if (effect.epoch() == this.start.claim().epoch() && effect.incarnation() == this.start.claim().incarnation()) {
            this.closing.execute(effect, () -> post(false, () -> {
                switch (effect) {
                    case Effect.AwaitWork _ -> this.work.await(
                            () -> forward(new CoordinatorInput.WorkEnded(key(), effect.epoch(), effect.incarnation())));
                    case Effect.ResumeWork resume -> this.work.resume(resume.stays());
                    default -> this.range.on(effect, now());
                }
            }));
        }
    }

    /**
     * A deadline is not queued, because it must apply before the next renewal of the
     * lease.
     */
    void limit(Effect.Limit limit) {
        this.host.lease().limit((limit.epoch() >= this.start.claim().epoch()) ? limit.until() : null);
    }

    /** Pass each active entity to an action, on another thread. */
    void forEach(Consumer<ChildKey> action) {
        post(false, () -> this.range.keys().forEach(action));
    }

    private boolean needsTicks() {
        return !this.open || this.closing.isWaiting() || this.remembered != null
                && (this.remembered.isChanged() || this.writes.size() > 0 || remembered().size() > this.size);
    }

    /** Do the periodic work, and return whether to repeat it soon. */
    boolean tick(boolean cordoned) {
        this.deletions.expire();
        if (this.closing.isWaiting() && !isEntitled()) {
            this.closing.flush();
        }
        if (!this.open) {
            post(true, () -> this.range.tick(now(), isEntitled(), isLost()));
        }
        else if (cordoned && this.size == 0 && (this.remembered == null
                || !this.remembered.isChanged() && this.writes.size() == 0 && remembered().isEmpty())) {
            post(true, this.range::completeIfEmpty);
        }
        if (remembered().size() > this.size && isEntitled()) {
            post(true,
                    () -> remembered().stream()
                        .filter((entity) -> this.range.isServing() && !this.range.keys().contains(entity)
                                && this.retries.isDue(entity, now()))
                        .forEach((entity) -> this.environment.reactivation()
                            .request(entity, () -> !this.ended && remembered().contains(entity))));
        }
        writeSoon();
        return needsTicks();
    }

    void verify() {
        Optional.ofNullable(this.remembered).ifPresent(RememberedEntities::invalidate);
    }

    private void remember(ChildKey entity, boolean on) {
        if (this.remembered != null) {
            this.remembered.set(entity, on);
            writeSoon();
        }
    }

    void writeSoon() {
        if (this.remembered != null && this.remembered.isChanged() && mayWriteList()) {
            this.writes.request(this.remembered);
        }
    }

    private void write(RememberedEntities list) {
        if (!this.ended && mayWriteList()) {
            list.write((inherited) -> {
                // A merge of the maps can bring back a list from before a deletion.
                inherited.stream().filter(this::wasDeleted).forEach((entity) -> list.set(entity, false));
                post(false, () -> inherited.forEach(this.retries::continues));
                this.environment.events().inherited(key(), inherited);
            });
        }
    }

    private void execute(Effect effect) {
        ChildThreads threads = this.environment.threads();
        switch (effect) {
            case Effect.StartChild entity -> {
                if (remembered().contains(entity.spec().key())) {
                    this.retries.continues(entity.spec().key());
                }
                remember(entity.spec().key(), true);
                this.environment.events().activated(entity);
                this.size = this.range.keys().size();
                threads.startInRange(entity, this.host);
            }
            case Effect.StopChild stop -> threads.stop(stop);
            case Effect.FreezeChild freeze -> threads.freeze(freeze);
            case Effect.OfferState offer -> {
                threads.offerState(offer);
                if (remembered().contains(offer.key())) {
                    // The other side of the partition may not know this entity. The
                    // request follows the stop, so that this instance cannot receive it.
                    post(false, () -> THREADS.start(() -> {
                        var _ = this.environment.reactivation().requestOnHolder(offer.key());
                    }));
                }
            }
            default -> throw new IllegalArgumentException("An entity cannot execute " + effect);
        }
    }

    private CompletableFuture<Boolean> unlist(ChildKey entity) {
        this.environment.reactivation().cancel(entity);
        remember(entity, false);
        CompletableFuture<Boolean> omitted = Objects.requireNonNull(this.remembered).omitted(entity);
        return this.ended ? CompletableFuture.completedFuture(false) : omitted;
    }

    boolean wasDeleted(ChildKey entity) {
        return this.deletions.contains(entity);
    }

    private void onSignal(CoordinatorInput signal) {
        this.environment.events().onSignal(signal);
        if (signal instanceof CoordinatorInput.ChildExited exited) {
            post(true, () -> exited(exited));
        }
        else if (!(signal instanceof CoordinatorInput.ChildUp up)) {
            post(false, () -> this.range.on(signal, now()));
        }
        else if (this.remembered != null) {
            post(false, () -> this.retries.activated(up.key(), now()));
        }
    }

    private void exited(CoordinatorInput.ChildExited exited) {
        CompletableFuture<Boolean> stop = this.stops.remove(exited.key());
        boolean retried = this.retries.ended(exited.key(), stop == null && exited.reason() instanceof ExitReason.Failed,
                now(), Objects.requireNonNullElse(this.host.types().idleTimeout(type()), Duration.ZERO));
        if (stop != null || !(retried || exited.reason() instanceof ExitReason.Stopped)) {
            remember(exited.key(), false);
            this.deletions.passivated(exited.key());
        }
        this.range.on(exited, now());
        this.size = this.range.keys().size();
        if (!this.range.keys().contains(exited.key()) && !remembered().contains(exited.key())) {
            this.environment.events().passivated(exited.key(), exited.epoch());
        }
        if (stop != null) {
            stop.complete(true);
        }
    }

    private void report(CoordinatorInput input) {
        RememberedEntities list = this.remembered;
        if (input instanceof CoordinatorInput.ChildExited && list != null) {
            // The next holder reads the list.
            CompletableFuture.runAsync(() -> write(list), THREADS::start).whenComplete((_, _) -> forward(input));
        }
        else {
            forward(input);
        }
    }

    private void forward(CoordinatorInput input) {
        if (input instanceof CoordinatorInput.ChildExited) {
            this.ended = true;
            Optional.ofNullable(this.remembered).ifPresent(RememberedEntities::close);
        }
        this.environment.threads().host().signal(input);
    }

}
