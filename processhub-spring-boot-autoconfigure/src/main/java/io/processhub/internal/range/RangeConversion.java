package io.processhub.internal.range;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.entity.Reactivation;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.logging.LogThrottle;
import io.processhub.internal.protocol.Ending;
import io.processhub.internal.protocol.EntityRanges;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.size.Size;
import io.processhub.internal.store.StateStore;
import io.processhub.internal.type.ChildClient;
import org.slf4j.Logger;

/**
 * Converts between ranges and entities with their own records, when the distribution
 * strategy has changed. It stops the children of the other kind, a batch at a time.
 * Entities that work without being called are then activated again.
 */
public final class RangeConversion {

    private static final Logger log = EscapingLogger.of(RangeConversion.class);

    private static final Size BATCH = Size.of("RangeConversion.BATCH", 500);

    private final RangeRules rules;

    private final Predicate<String> worksUncalled;

    private final StateStore store;

    private final BooleanSupplier informed;

    private final Function<List<ChildKey>, CompletableFuture<?>> stops;

    private final Reactivation reactivation;

    private final LogThrottle warnings = new LogThrottle(log);

    private CompletableFuture<?> batch = CompletableFuture.allOf();

    /** The children whose stop has been requested and has not ended. */
    private final Set<ChildKey> stopping = ConcurrentHashMap.newKeySet();

    /** The stopped ranges whose lists may still change, or could not be accessed. */
    private final Map<ChildKey, ChildRecord> unreleased = new ConcurrentHashMap<>();

    private boolean usedRanges;

    /**
     * Create an instance.
     * @param informed whether this member has a quorum and knows the settings of all
     * others
     */
    public RangeConversion(RangeRules rules, Predicate<String> worksUncalled, StateStore store,
            BooleanSupplier informed, Function<List<ChildKey>, CompletableFuture<?>> stops, Reactivation reactivation) {
        this.rules = rules;
        this.worksUncalled = worksUncalled;
        this.store = store;
        this.informed = informed;
        this.stops = stops;
        this.reactivation = reactivation;
    }

    /** Convert the next batch, and return whether more work may remain. */
    public boolean convert() {
        boolean usesRanges = this.rules.usesRanges().getAsBoolean();
        if (!this.batch.isDone() || !this.informed.getAsBoolean()) {
            return !this.batch.isDone() || usesRanges != this.usedRanges;
        }
        for (ChildRecord range : List.copyOf(this.unreleased.values())) {
            this.unreleased.remove(range.key());
            reactivate(range);
        }
        // Read first, because a stop that fails during the search has to be repeated.
        boolean pending = !this.stopping.isEmpty();
        List<ChildRecord> obsolete = new ArrayList<>();
        this.rules.view().forEach((row) -> {
            if (obsolete.size() < BATCH.get() && this.rules.mustStop(row) && !this.stopping.contains(row.key())) {
                obsolete.add(row);
            }
        });
        this.usedRanges = usesRanges;
        if (!obsolete.isEmpty()) {
            List<ChildKey> keys = obsolete.stream().map(ChildRecord::key).toList();
            CompletableFuture<?> stopped = this.stops.apply(keys);
            this.stopping.addAll(keys);
            // An entity that is slow to end must not delay the next batch.
            this.batch = stopped.whenComplete((_, _) -> keys.forEach(this.stopping::remove))
                .thenRunAsync(() -> obsolete.forEach(this::reactivate), Threads.virtual("processhub-range")::start)
                .copy()
                .completeOnTimeout(null, 1, TimeUnit.SECONDS);
        }
        return pending || !obsolete.isEmpty();
    }

    private void reactivate(ChildRecord stopped) {
        if (!EntityRanges.isRange(stopped.key())) {
            // The entity may have been deleted while its stop was pending.
            if (this.worksUncalled.test(stopped.spec().type())
                    && Ending.of(this.rules.view().get(stopped.key())).isEmpty()) {
                var _ = this.reactivation.requestOnHolder(stopped.key());
            }
        }
        else if (this.worksUncalled.test(EntityRanges.entityType(stopped.spec()))
                && !this.rules.usesRanges().getAsBoolean()) {
            if (!this.rules.isReleased(stopped.key())) {
                this.unreleased.put(stopped.key(), stopped);
                return;
            }
            var _ = CompletableFuture.completedFuture(stopped.key()).thenCompose(this::drain).exceptionally((ex) -> {
                this.unreleased.put(stopped.key(), stopped);
                if (this.informed.getAsBoolean()) {
                    this.warnings.warn("", "Failed to reactivate the entities of range {}; will retry: {}",
                            stopped.key(), FailureText.withRoot(ex));
                }
                return false;
            });
        }
    }

    /**
     * The entities stay on the list while they wait, so that a deletion on any member can
     * withdraw their activations.
     */
    private CompletableFuture<Boolean> drain(ChildKey range) {
        List<ChildKey> entities = RememberedEntities.read(this.store, range);
        CompletableFuture<?>[] activations = entities.stream().map(this::activate).toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(activations).thenApply((_) -> {
            if (!entities.isEmpty() && this.rules.isReleased(range)) {
                RememberedEntities.remove(this.store, range, Set.copyOf(entities));
            }
            return true;
        });
    }

    /**
     * An entity with a record is being called, possibly for its deletion. That call may
     * never arrive, so the entity gets another turn if it is still listed afterward.
     */
    private CompletableFuture<Boolean> activate(ChildKey entity) {
        AtomicBoolean postponed = new AtomicBoolean();
        return this.reactivation.requestIfListed(entity, () -> {
            // The record can appear or disappear while the list is being read.
            boolean hadRecord = this.rules.view().find(entity).isPresent();
            boolean listed = !RememberedEntities.omits(this.store, entity);
            postponed.set(listed && (hadRecord || this.rules.view().find(entity).isPresent()));
            return listed && !postponed.get();
        })
            .thenCompose((activated) -> postponed.get() ? activateLater(entity)
                    : CompletableFuture.completedFuture(activated));
    }

    private CompletableFuture<Boolean> activateLater(ChildKey entity) {
        return new CompletableFuture<ChildKey>()
            .completeOnTimeout(entity, ChildClient.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .thenCompose((_) -> this.reactivation.requestIfListed(entity,
                    () -> !RememberedEntities.omits(this.store, entity)));
    }

}
