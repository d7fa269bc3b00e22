package io.processhub.internal.feature.range;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.StartResult;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.support.size.Size;

/**
 * Starts the remaining ranges of an entity type that has many IDs, before their first
 * calls. A start needs every member, so the first call to a range would otherwise wait
 * for a silent member, even if the range belongs to another one. Each member starts the
 * ranges that it owns, a batch at a time.
 */
public final class RangeStarter {

    /**
     * How many ranges of a type must have been needed. A type with fewer IDs rarely gets
     * a new one, and its empty ranges would only prolong every move and takeover.
     */
    static final int THRESHOLD = 128;

    private static final Size BATCH = Size.of("RangeStarter.BATCH", 32);

    private final Map<String, List<ChildKey>> ranges = new LinkedHashMap<>();

    private final RegistryView view;

    private final BooleanSupplier calm;

    private final UnaryOperator<List<ChildSpec>> owned;

    private final Function<List<ChildSpec>, CompletableFuture<StartResult>> starts;

    private CompletableFuture<Boolean> batch = CompletableFuture.completedFuture(true);

    /**
     * Create an instance.
     * @param calm whether the cluster has a quorum and is not changing
     * @param owned selects the ranges that belong on this member
     */
    public RangeStarter(List<String> types, RegistryView view, BooleanSupplier calm,
            UnaryOperator<List<ChildSpec>> owned, Function<List<ChildSpec>, CompletableFuture<StartResult>> starts) {
        types.forEach((type) -> this.ranges.put(type, EntityRanges.allOf(type)));
        this.view = view;
        this.calm = calm;
        this.owned = owned;
        this.starts = starts;
    }

    /** Start the next batch, and return whether to continue soon. */
    public boolean startNext() {
        if (!this.batch.isDone()) {
            return true;
        }
        boolean failed = !this.batch.join();
        this.batch = CompletableFuture.completedFuture(true);
        if (failed || !this.calm.getAsBoolean()) {
            return false;
        }
        List<ChildSpec> next = this.ranges.keySet().stream().flatMap(this::missing).limit(BATCH.get()).toList();
        if (!next.isEmpty()) {
            this.batch = this.starts.apply(next)
                .handle((result, failure) -> failure == null && result.errors().isEmpty());
        }
        return !next.isEmpty();
    }

    private Stream<ChildSpec> missing(String type) {
        List<ChildKey> all = Objects.requireNonNull(this.ranges.get(type));
        List<ChildKey> missing = all.stream().filter((key) -> this.view.find(key).isEmpty()).toList();
        return (missing.isEmpty() || all.size() - missing.size() < THRESHOLD) ? Stream.empty()
                : this.owned.apply(missing.stream().map((key) -> EntityRanges.spec(type, key)).toList()).stream();
    }

}
