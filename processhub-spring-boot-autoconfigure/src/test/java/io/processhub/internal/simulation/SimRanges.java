package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.feature.range.HostedRange;
import io.processhub.internal.feature.range.RangeRules;
import org.jspecify.annotations.Nullable;

/** Runs the real {@link HostedRange}s of one member, like {@code LocalRanges}. */
final class SimRanges {

    private final Simulation simulation;

    private final SimNode node;

    private final RangeRules rules;

    /** The latest incarnation of each range, even if it has ended. */
    private final Map<ChildKey, HostedRange> ranges = new TreeMap<>();

    private final Deque<Runnable> inputs = new ArrayDeque<>();

    private final Set<ChildKey> entities = new TreeSet<>();

    /** The entities that an aborted range has stopped waiting for. */
    private final Set<ChildKey> abandoned = new TreeSet<>();

    SimRanges(Simulation simulation, SimNode node, RangeRules rules) {
        this.simulation = simulation;
        this.node = node;
        this.rules = rules;
    }

    private void post(Runnable input) {
        this.inputs.add(input);
        if (this.inputs.size() == 1) {
            while (!this.inputs.isEmpty()) {
                this.inputs.element().run();
                this.inputs.remove();
            }
        }
    }

    boolean hosts(ChildKey entity) {
        return this.entities.contains(entity);
    }

    private @Nullable HostedRange running(ChildKey range) {
        return (this.node.children().find(range) != null) ? this.ranges.get(range) : null;
    }

    void start(SimChild child, Effect.StartChild start) {
        HostedRange range = new HostedRange(start, this.ranges.get(child.key()), this::execute,
                (input) -> this.simulation.scheduler().after(Duration.ofMillis(3), () -> {
                    if (input instanceof CoordinatorInput.ChildExited exited) {
                        if (Objects.requireNonNull(this.ranges.get(child.key())).hasAbandonedEntities()) {
                            this.entities.stream()
                                .filter((entity) -> EntityRanges.of(entity).equals(child.key()))
                                .forEach(this.abandoned::add);
                        }
                        for (ChildKey entity : this.entities) {
                            if (EntityRanges.of(entity).equals(child.key())
                                    && (!this.abandoned.contains(entity) || this.node.active().containsKey(entity))) {
                                throw new AssertionError(entity + " on " + this.node.name() + " is active under "
                                        + child.key() + ", which has ended");
                            }
                        }
                        this.node.children().exit(child, exited.reason());
                    }
                    else {
                        this.node.signal(input);
                    }
                }));
        this.ranges.put(child.key(), range);
        this.node.later(Duration.ZERO, () -> this.node
            .signal(new CoordinatorInput.ChildUp(child.key(), child.startEpoch(), child.incarnation())));
        tick(child, range);
    }

    private void tick(SimChild child, HostedRange range) {
        this.node.later(Duration.ofMillis(100), () -> {
            if (this.node.children().isCurrent(child)) {
                post(() -> range.tick(this.node.now(), isEntitled(child.key()), isLost(child.key())));
                if (this.simulation.setup().runsOutOfEpochs() && range.isOpen()) {
                    this.node.signalCoordinator(new CoordinatorInput.EpochsRequested(child.key(), child.startEpoch(),
                            child.incarnation(), child.startEpoch()));
                }
                tick(child, range);
            }
        });
    }

    private boolean isEntitled(ChildKey range) {
        return this.node.hasLease(range) && this.rules.holds(range);
    }

    private boolean isLost(ChildKey range) {
        return !this.rules.holds(range) || !this.node.now().isBefore(this.node.children().limitOf(range));
    }

    private void execute(Effect effect) {
        if (effect instanceof Effect.StartChild start) {
            this.entities.add(start.spec().key());
            this.abandoned.remove(start.spec().key());
            if (this.simulation.setup().isQuorate() || this.simulation.entityAudit().isWithoutFaults()) {
                this.simulation.entityAudit().activated(start.spec().key(), start.claim().epoch());
            }
        }
        this.node.perform(effect);
    }

    /**
     * Execute an action of the coordinator if it concerns a range, and return whether it
     * did.
     */
    boolean intercept(Effect effect) {
        HostedRange range = switch (effect) {
            case Effect.FreezeChild freeze -> running(freeze.key());
            case Effect.StopChild stop -> running(stop.key());
            case Effect.ChangeClaim change -> running(change.key());
            default -> null;
        };
        if (range != null) {
            if (effect instanceof Effect.StopChild stop) {
                Objects.requireNonNull(this.node.children().find(stop.key())).stop();
            }
            if (effect instanceof Effect.ChangeClaim change) {
                this.node.children().follow(change);
            }
            post(() -> range.on(effect, this.node.now()));
        }
        return range != null;
    }

    /** Pass the report of an entity to its range, and return whether it has one. */
    boolean intercept(CoordinatorInput input) {
        ChildKey key = switch (input) {
            case CoordinatorInput.ChildUp up -> up.key();
            case CoordinatorInput.ChildExited exited -> exited.key();
            case CoordinatorInput.ChildFenced fenced -> fenced.key();
            case CoordinatorInput.ClaimSuperseded superseded -> superseded.key();
            case CoordinatorInput.MoveRejected rejected -> rejected.key();
            default -> null;
        };
        if (key == null
                || !((input instanceof CoordinatorInput.ChildExited) ? this.entities.remove(key) : hosts(key))) {
            return false;
        }
        post(() -> Objects.requireNonNull(this.ranges.get(EntityRanges.of(key))).on(input, this.node.now()));
        return true;
    }

    @Nullable ChildRecord recordOf(ChildKey entity) {
        return this.rules.view().get(EntityRanges.of(entity));
    }

    Optional<Claim> holderOf(ChildKey entity) {
        return Optional.ofNullable(recordOf(entity)).filter((row) -> !row.isRemoved()).flatMap(ChildRecord::active);
    }

    /** Activate an entity for a call that has arrived, like {@code EntityRequests}. */
    void activate(ChildKey entity, Runnable then) {
        ChildRecord row = recordOf(entity);
        if (activateInRange(entity) || row != null && !row.isRemoved()) {
            then.run();
        }
        else {
            this.simulation.client().activate(this.node, entity, (_) -> this.node.later(Duration.ZERO, () -> {
                activateInRange(entity);
                then.run();
            }));
        }
    }

    /** Try to activate an entity, and return whether its range runs here. */
    boolean activateInRange(ChildKey entity) {
        HostedRange range = running(EntityRanges.of(entity));
        if (range != null && isEntitled(EntityRanges.of(entity)) && this.node.children().find(entity) == null) {
            post(() -> range.activate(entity));
        }
        return range != null;
    }

}
