package io.processhub.internal.feature.range;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.protocol.EntityMessage;
import io.processhub.internal.execution.child.ChildHost;
import io.processhub.internal.execution.child.ChildThreads;
import io.processhub.internal.execution.entity.Reactivation;
import io.processhub.internal.support.background.BackgroundWork;
import io.processhub.internal.support.thread.Job;
import org.jspecify.annotations.Nullable;

/** The ranges that run on this member. Thread-safe; never blocks. */
public final class LocalRanges {

    private final RangeInstance.Environment environment;

    /**
     * A range that has ended stays while this member has its claim, so that a restart
     * continues its epochs.
     */
    private final Map<ChildKey, RangeInstance> ranges = new ConcurrentHashMap<>();

    private List<RangeInstance> lost = List.of();

    private final Job job = Job.onDemand(Job.TICK, "maintain the ranges", this::tick).orEvery(Duration.ofSeconds(1));

    /** See {@link RangeInstance.Environment} for the parameters. */
    public LocalRanges(ChildThreads threads, RangeRules rules, InstantSource clock, BooleanSupplier current,
            EntityEvents events, Reactivation reactivation, BackgroundWork background) {
        this.environment = new RangeInstance.Environment(threads, rules, clock, current, events, reactivation,
                background, this.job);
    }

    public Job job() {
        return this.job;
    }

    /**
     * Execute an action of the coordinator if it concerns a range, and return whether it
     * did.
     */
    public boolean execute(Effect effect) {
        return switch (effect) {
            case Effect.StartChild start when EntityRanges.isRange(start.spec().key()) -> {
                start(start);
                yield true;
            }
            case Effect.PrepareChild(ChildSpec spec) when EntityRanges.isRange(spec.key()) -> {
                signal(new CoordinatorInput.ChildPrepared(spec.key(), null));
                yield true;
            }
            case Effect.ForInstance action -> with(action.key(), (range) -> range.on(action));
            case Effect.Limit limit -> with(limit.key(), (range) -> range.limit(limit));
            default -> false;
        };
    }

    /**
     * Publish that an active entity has moved on request. The range's new holder does so
     * only for an entity that works without being called.
     */
    public void publishMove(ChildKey entity, MemberId from, MemberId to) {
        Claim range = rules().view().claimOf(EntityRanges.of(entity), to);
        if (range != null && !this.environment.threads().host().types().worksUncalled(EntityKeys.type(entity))) {
            this.environment.events()
                .moved(new EntityMessage.EntityMove(List.of(entity), from, to, range.epoch() + 1,
                        ProcessHubEvent.MoveReason.PLAN));
        }
    }

    public RangeRules rules() {
        return this.environment.rules();
    }

    private boolean with(ChildKey key, Consumer<RangeInstance> action) {
        RangeInstance range = this.ranges.get(key);
        if (range != null) {
            action.accept(range);
            this.job.wake();
        }
        return range != null;
    }

    private void start(Effect.StartChild start) {
        ChildKey key = start.spec().key();
        RangeInstance range = new RangeInstance(start, this.ranges.get(key), this.environment);
        this.ranges.put(key, range);
        signal(new CoordinatorInput.ChildUp(key, start.claim().epoch(), start.claim().incarnation()));
        range.writeSoon();
        this.job.wake();
    }

    private void signal(CoordinatorInput input) {
        this.environment.threads().host().signal(input);
    }

    @Nullable RangeInstance rangeOf(ChildKey entity) {
        RangeInstance range = this.ranges.get(EntityRanges.of(entity));
        return (range != null && !range.hasEnded()) ? range : null;
    }

    /**
     * Try to activate an entity, or return {@code null} if its range does not run here.
     */
    public @Nullable CompletionStage<?> activate(ChildKey entity, boolean called) {
        RangeInstance range = rangeOf(entity);
        return (range != null) ? range.activate(entity, called) : null;
    }

    /** Queue an entity's activation, and report whether its range has accepted it. */
    public CompletionStage<Boolean> activateLater(ChildKey entity) {
        RangeInstance range = rangeOf(entity);
        return (range != null) ? range.activateLater(entity) : CompletableFuture.completedFuture(false);
    }

    /**
     * Return whether an entity was deleted recently, so that the hub must not activate it
     * for work that was due before.
     */
    public boolean wasDeleted(ChildKey entity) {
        RangeInstance range = this.ranges.get(EntityRanges.of(entity));
        return range != null && range.wasDeleted(entity);
    }

    /**
     * Return whether an entity of a type that works without being called has ended for
     * good, according to the list of its range. This method blocks.
     */
    public boolean hasEnded(ChildKey entity) {
        ChildHost host = this.environment.threads().host();
        return host.types().worksUncalled(EntityKeys.type(entity))
                && RememberedEntities.omits(host.checkpoints().store().memory(), entity);
    }

    /** Return the entities on the stored list of any range. This method blocks. */
    public List<ChildKey> rememberedIn(ChildKey range) {
        return RememberedEntities.read(this.environment.threads().host().checkpoints().store().memory(), range);
    }

    /** Return the number of active entities by type. */
    Map<String, Long> counts() {
        return this.ranges.values()
            .stream()
            .filter((range) -> range.size() > 0)
            .collect(Collectors.groupingBy(RangeInstance::type, Collectors.summingLong(RangeInstance::size)));
    }

    /**
     * Store the lists of remembered entities again, because the map may have lost them.
     */
    public void verify() {
        this.ranges.values().forEach(RangeInstance::verify);
        this.job.wake();
    }

    /**
     * Publish an event of the coordinator. Applications receive events about entities,
     * not about ranges.
     */
    public void publish(ProcessHubEvent event) {
        EntityEvents events = this.environment.events();
        if (event instanceof ProcessHubEvent.MigrationDeferred(ChildKey key, String reason)) {
            with(key, (range) -> range.busy()
                .forEach((entity) -> publish(new ProcessHubEvent.MigrationDeferred(entity, reason))));
        }
        if (!(event instanceof ProcessHubEvent.DuplicateResolved duplicate
                && with(duplicate.key(),
                        (range) -> range.forEach((entity) -> Optional
                            .ofNullable(this.environment.threads().recordInRange(entity))
                            .ifPresent((row) -> publish(
                                    new ProcessHubEvent.DuplicateResolved(entity, row.epoch(), duplicate.kept()))))))) {
            events.translate(event,
                    (key) -> Optional.ofNullable(this.ranges.get(key)).map(RangeInstance::remembered).orElse(Set.of()));
        }
    }

    /** Do the periodic work, and return whether a range has more. */
    private boolean tick() {
        RangeRules rules = this.environment.rules();
        boolean cordoned = rules.members()
            .get()
            .stream()
            .anyMatch((member) -> member.id().equals(rules.self()) && member.status() == Member.Status.CORDONED);
        // Removing them one run later leaves time for the events about their moves.
        this.lost.forEach((range) -> this.ranges.remove(range.key(), range));
        this.lost = new ArrayList<>();
        boolean busy = cordoned && !this.ranges.isEmpty();
        for (RangeInstance range : this.ranges.values()) {
            if (!range.hasEnded()) {
                busy |= range.tick(cordoned);
            }
            else if (!rules.holds(range.key())) {
                this.lost.add(range);
            }
        }
        return busy || !this.lost.isEmpty();
    }

}
