package io.processhub.internal.feature.range;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.execution.entity.DueWork;
import io.processhub.internal.storage.store.StateStore;
import io.processhub.internal.support.size.Size;

/**
 * Starts the stopped ranges whose entities have to continue without being called. A range
 * is stopped while no member has its type, but its {@link RememberedEntities} stay in the
 * state map.
 */
public final class RangeResumer implements DueWork.Source {

    private static final Size CONCURRENT_READS = Size.of("RangeResumer.CONCURRENT_READS", 64);

    private final Map<ChildKey, String> types = new LinkedHashMap<>();

    /** The ranges that had an empty list, and have not been seen running since. */
    private final Set<ChildKey> empty = ConcurrentHashMap.newKeySet();

    private final RangeRules rules;

    private final StateStore store;

    private final Function<List<ChildSpec>, CompletableFuture<?>> starts;

    /**
     * Create an instance.
     * @param types this member's entity types that work without being called
     */
    public RangeResumer(List<String> types, RangeRules rules, StateStore store,
            Function<List<ChildSpec>, CompletableFuture<?>> starts) {
        types.forEach((type) -> EntityRanges.allOf(type).forEach((range) -> this.types.put(range, type)));
        this.rules = rules;
        this.store = store;
        this.starts = starts;
    }

    @Override
    public void poll() {
        Predicate<ChildKey> running = (range) -> this.rules.view().find(range).isPresent();
        this.empty.removeIf(running);
        List<ChildKey> unknown = this.types.keySet()
            .stream()
            .filter((range) -> !this.empty.contains(range) && !running.test(range))
            .toList();
        List<ChildSpec> stopped = unknown.stream()
            .gather(Gatherers.mapConcurrent(CONCURRENT_READS.get(), this::read))
            .flatMap(Optional::stream)
            .toList();
        if (!stopped.isEmpty()) {
            this.starts.apply(stopped).join();
        }
    }

    /** Return the spec of a range that has to start. */
    private Optional<ChildSpec> read(ChildKey range) {
        if (RememberedEntities.read(this.store, range).isEmpty()) {
            this.empty.add(range);
            return Optional.empty();
        }
        return Optional.of(EntityRanges.spec(Objects.requireNonNull(this.types.get(range)), range));
    }

}
