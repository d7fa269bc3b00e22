package io.processhub.internal.range;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.protocol.EntityRanges;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.size.Size;
import io.processhub.internal.store.StateStore;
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

    private final Consumer<ChildKey> wake;

    private CompletableFuture<?> batch = CompletableFuture.allOf();

    /** The children whose stop has been requested and has not ended. */
    private final Set<ChildKey> stopping = ConcurrentHashMap.newKeySet();

    /** The ranges that have outlasted their stop, and may still write their lists. */
    private final Map<ChildKey, ChildRecord> unreleased = new ConcurrentHashMap<>();

    private boolean usedRanges;

    /**
     * Create an instance.
     * @param informed whether this member has a quorum and knows the settings of all
     * others
     */
    public RangeConversion(RangeRules rules, Predicate<String> worksUncalled, StateStore store,
            BooleanSupplier informed, Function<List<ChildKey>, CompletableFuture<?>> stops, Consumer<ChildKey> wake) {
        this.rules = rules;
        this.worksUncalled = worksUncalled;
        this.store = store;
        this.informed = informed;
        this.stops = stops;
        this.wake = wake;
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
            if (this.worksUncalled.test(stopped.spec().type())) {
                this.wake.accept(stopped.key());
            }
        }
        else if (this.worksUncalled.test(EntityRanges.entityType(stopped.spec()))
                && !this.rules.usesRanges().getAsBoolean()) {
            if (!this.rules.isReleased(stopped.key())) {
                this.unreleased.put(stopped.key(), stopped);
                return;
            }
            try {
                RememberedEntities.drain(this.store, stopped.key(), this.wake);
            }
            catch (RuntimeException ex) {
                log.warn("Failed to read the active entities of range {}; they continue at their next call: {}",
                        stopped.key(), FailureText.withRoot(ex));
            }
        }
    }

}
