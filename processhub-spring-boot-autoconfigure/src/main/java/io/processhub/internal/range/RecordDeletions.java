package io.processhub.internal.range;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.child.Deletions;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.protocol.EntityRanges;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.store.StateStore;
import io.processhub.internal.type.ChildTypes;
import org.jspecify.annotations.Nullable;

/**
 * The deletions of entities that have their own records and work without being called.
 * Such an entity would run again if another member took its record over, or if a
 * conversion found it on the list of its former range. Thread-safe; never blocks.
 */
public final class RecordDeletions implements Deletions {

    /**
     * How long an acknowledgment waits for the bean's last calls and callbacks. They may
     * themselves be waiting for the caller.
     */
    private static final Duration USER_CODE_TIMEOUT = Duration.ofSeconds(2);

    /** A member that has lost the claim never removes the record. */
    private static final Duration REMOVAL_TIMEOUT = Duration.ofMinutes(1);

    private final ChildTypes types;

    private final StateStore lists;

    private final RangeRules rules;

    private final Map<ChildKey, Deletion> pending = new ConcurrentHashMap<>();

    public RecordDeletions(ChildTypes types, StateStore lists, RangeRules rules) {
        this.types = types;
        this.lists = lists;
        this.rules = rules;
    }

    private record Deletion(CompletableFuture<Boolean> unlisted, CompletableFuture<Boolean> ended,
            CompletableFuture<Boolean> removed) {
    }

    @Override
    public boolean dependsOnRecord(ChildKey child) {
        return EntityKeys.isEntity(child) && this.types.worksUncalled(EntityKeys.type(child));
    }

    @Override
    public CompletableFuture<Boolean> deleted(ChildKey entity) {
        if (!dependsOnRecord(entity)) {
            return CompletableFuture.completedFuture(true);
        }
        Deletion deletion = new Deletion(unlist(entity), new CompletableFuture<>(), new CompletableFuture<Boolean>()
            .completeOnTimeout(false, REMOVAL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        this.pending.put(entity, deletion);
        deletion.removed().thenRun(() -> this.pending.remove(entity, deletion));
        return deletion.ended()
            .thenCompose((ended) -> ended ? deletion.removed() : CompletableFuture.completedFuture(true))
            .thenCombine(deletion.unlisted(), Boolean::logicalAnd);
    }

    @Override
    public void awaitsUserCode(ChildKey child) {
        Deletion deletion = this.pending.get(child);
        if (deletion != null) {
            deletion.ended().completeOnTimeout(false, USER_CODE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private CompletableFuture<Boolean> unlist(ChildKey entity) {
        if (!this.rules.mayRunAlone(entity)) {
            return CompletableFuture.completedFuture(true);
        }
        return CompletableFuture
            .runAsync(() -> RememberedEntities.remove(this.lists, EntityRanges.of(entity), Set.of(entity)),
                    Threads.virtual("processhub-range")::start)
            .handle((_, failure) -> failure == null);
    }

    /**
     * Report a child's exit once it is off the list. A conversion would activate a listed
     * entity that has no record.
     */
    public void exited(ChildKey child, Runnable report) {
        Deletion deletion = this.pending.get(child);
        if (deletion != null) {
            deletion.ended().complete(true);
            deletion.unlisted().thenRun(report);
        }
        else {
            report.run();
        }
    }

    /** Complete the deletions whose records the registry map has removed. */
    public void applied(List<RegistryCommand> commands, List<@Nullable ChildRecord> results) {
        for (int i = 0; i < commands.size() && !this.pending.isEmpty(); i++) {
            Deletion deletion = this.pending.get(commands.get(i).key());
            if (deletion != null && commands.get(i) instanceof RegistryCommand.Complete) {
                ChildRecord row = results.get(i);
                deletion.removed().complete(row == null || row.isRemoved());
            }
        }
    }

}
