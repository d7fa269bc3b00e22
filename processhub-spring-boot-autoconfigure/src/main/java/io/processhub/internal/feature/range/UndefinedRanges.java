package io.processhub.internal.feature.range;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

import io.processhub.ChildKey;

/**
 * Stops the ranges whose type no member has, so that a removed type leaves no records.
 */
public final class UndefinedRanges {

    private final RangeRules rules;

    private final BooleanSupplier informed;

    private final Function<List<ChildKey>, CompletableFuture<?>> stops;

    private CompletableFuture<?> stopping = CompletableFuture.allOf();

    /**
     * Create an instance.
     * @param informed whether this member has a quorum and knows the types of all others
     */
    public UndefinedRanges(RangeRules rules, BooleanSupplier informed,
            Function<List<ChildKey>, CompletableFuture<?>> stops) {
        this.rules = rules;
        this.informed = informed;
        this.stops = stops;
    }

    /** Request the stops that are due, and return whether to check again soon. */
    public boolean stop() {
        if (!this.stopping.isDone() || !this.informed.getAsBoolean()) {
            return true;
        }
        List<ChildKey> undefined = new ArrayList<>();
        this.rules.view().forEach((row) -> {
            if (this.rules.mustStop(row)) {
                undefined.add(row.key());
            }
        });
        if (!undefined.isEmpty()) {
            this.stopping = this.stops.apply(undefined);
        }
        return !undefined.isEmpty();
    }

}
