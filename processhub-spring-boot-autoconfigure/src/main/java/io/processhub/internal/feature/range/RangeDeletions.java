package io.processhub.internal.feature.range;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.internal.execution.child.Deletions;
import io.processhub.internal.storage.state.ChildState;
import io.processhub.internal.storage.state.StateJournal;
import org.jspecify.annotations.Nullable;

/**
 * The recent deletions in a range whose entities work without being called. Thread-safe.
 */
final class RangeDeletions implements Deletions {

    /** Longer than a request for an activation can be in flight. */
    private static final Duration RETENTION = Duration.ofMinutes(2);

    private final Map<ChildKey, Instant> deleted = new ConcurrentHashMap<>();

    /**
     * The entities whose last instance was stopped while it had a stored state. Unlike
     * the state map, the database keeps no record of a deletion.
     */
    private final Map<ChildKey, Instant> expectingState = new ConcurrentHashMap<>();

    /** The entities that are being activated without a call. */
    private final Set<ChildKey> uncalled = ConcurrentHashMap.newKeySet();

    private final InstantSource clock;

    private final BooleanSupplier leased;

    private final Function<ChildKey, CompletableFuture<Boolean>> unlisting;

    /**
     * Create an instance.
     * @param leased whether a lease keeps an entity from running on two members
     * @param unlisting removes an entity from the {@link RememberedEntities}
     */
    RangeDeletions(@Nullable RangeDeletions previous, InstantSource clock, BooleanSupplier leased,
            Function<ChildKey, CompletableFuture<Boolean>> unlisting) {
        this.clock = clock;
        this.leased = leased;
        this.unlisting = unlisting;
        if (previous != null) {
            this.deleted.putAll(previous.deleted);
            this.expectingState.putAll(previous.expectingState);
        }
    }

    @Override
    public CompletableFuture<Boolean> deleted(ChildKey entity) {
        this.deleted.put(entity, this.clock.instant());
        return this.unlisting.apply(entity);
    }

    @Override
    public boolean isCalled(ChildKey entity) {
        return !this.uncalled.contains(entity);
    }

    @Override
    public void stoppedWithState(ChildKey entity) {
        if (!this.leased.getAsBoolean()) {
            this.expectingState.put(entity, this.clock.instant());
        }
    }

    @Override
    public boolean wasDeletedElsewhere(ChildKey entity, ChildState loaded) {
        boolean expected = this.expectingState.remove(entity) != null;
        return this.uncalled.remove(entity) && loaded.read(StateJournal::isEmpty)
                && (loaded.isInMap() ? loaded.writer().followsDeletion() : expected);
    }

    boolean contains(ChildKey entity) {
        return this.deleted.containsKey(entity);
    }

    void activated(ChildKey entity, boolean called) {
        this.deleted.remove(entity);
        if (called || this.leased.getAsBoolean()) {
            this.uncalled.remove(entity);
        }
        else {
            this.uncalled.add(entity);
        }
    }

    void passivated(ChildKey entity) {
        this.uncalled.remove(entity);
        this.expectingState.remove(entity);
    }

    void expire() {
        if (!this.deleted.isEmpty() || !this.expectingState.isEmpty()) {
            Instant oldest = this.clock.instant().minus(RETENTION);
            this.deleted.values().removeIf(oldest::isAfter);
            this.expectingState.values().removeIf(oldest::isAfter);
        }
    }

}
