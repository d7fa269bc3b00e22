package io.processhub.internal.range;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.internal.entity.DueWork;
import io.processhub.internal.protocol.EntityRanges;
import io.processhub.internal.store.StateStore;

/**
 * Starts the stopped ranges whose entities have to continue without being called. A range
 * is stopped while no member has its type, but its {@link RememberedEntities} stay in the
 * state map.
 */
public final class RangeResumer implements DueWork.Source {

    private final Map<ChildKey, String> types = new LinkedHashMap<>();

    /** The ranges that had an empty list, and have not been seen running since. */
    private final Set<ChildKey> empty = new HashSet<>();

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
        if (!this.rules.usesRanges().getAsBoolean()) {
            return;
        }
        List<ChildSpec> stopped = new ArrayList<>();
        this.types.forEach((range, type) -> {
            if (this.rules.view().find(range).isPresent()) {
                this.empty.remove(range);
            }
            else if (this.empty.contains(range) || RememberedEntities.read(this.store, range).isEmpty()) {
                this.empty.add(range);
            }
            else {
                stopped.add(EntityRanges.spec(type, range));
            }
        });
        if (!stopped.isEmpty()) {
            this.starts.apply(stopped).join();
        }
    }

}
