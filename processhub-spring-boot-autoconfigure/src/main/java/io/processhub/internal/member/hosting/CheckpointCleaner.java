package io.processhub.internal.member.hosting;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.MemberId;
import io.processhub.StopResult;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.protocol.DurableRecords;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.storage.store.DurableStateStore;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Deletes the checkpoints of stopped children: when the last claim is released, and again
 * when the registry record is purged. The first instance of a new child with the same ID
 * discards a checkpoint that is left behind.
 */
final class CheckpointCleaner {

    private static final Logger log = EscapingLogger.of(CheckpointCleaner.class);

    private static final Size MAX_CONCURRENT_DELETES = Size.of("CheckpointCleaner.MAX_CONCURRENT_DELETES", 32);

    private final HubStores store;

    private final ChildTypes types;

    private final RegistryView view;

    private final boolean quorate;

    private final Semaphore permits = new Semaphore(MAX_CONCURRENT_DELETES.get());

    CheckpointCleaner(HubStores store, ChildTypes types, RegistryView view, boolean quorate) {
        this.quorate = quorate;
        this.store = store;
        this.types = types;
        this.view = view;
    }

    /**
     * Delete the checkpoints that the commands made obsolete, without blocking.
     * @param rows the record after each command, in the order of the commands
     */
    void cleanUp(List<RegistryCommand> commands, List<@Nullable ChildRecord> rows) {
        Map<ChildKey, ChildRecord> stopped = new TreeMap<>();
        for (int i = 0; i < rows.size(); i++) {
            ChildRecord after = rows.get(i);
            ChildRecord row = (after != null) ? after : purged(commands.get(i));
            if (row != null && row.isSettled() && !ChildTraits.of(row.key()).stateOutlivesRecord()
                    && this.types.hasState(row.spec().type())) {
                stopped.put(row.key(), row);
            }
        }
        if (!stopped.isEmpty()) {
            Threads.virtual("processhub-forget").start(() -> stopped.forEach(this::delete));
        }
    }

    /**
     * Delay the result of a stop until no instance on another side of a partition can
     * commit. Never blocks.
     */
    CompletionStage<StopResult> fence(StopResult result) {
        DurableStateStore durable = this.store.durable();
        if (durable == null || this.quorate) {
            return CompletableFuture.completedFuture(result);
        }
        Map<ChildKey, List<MemberId>> stopped = Collections.synchronizedMap(new LinkedHashMap<>(result.stopped()));
        List<ChildError> errors = Collections.synchronizedList(new ArrayList<>(result.errors()));
        List<CompletableFuture<?>> deletions = new ArrayList<>();
        for (ChildKey key : result.stopped().keySet()) {
            ChildRecord row = this.view.get(key);
            if (row != null && row.isRemoved() && DurableRecords.isDurable(row)
                    && (this.types.beanType(row.spec().type()) == null || this.types.hasState(row.spec().type()))) {
                deletions.add(durable.deleteRow(key, row.startId()).toCompletableFuture().whenComplete((_, failure) -> {
                    if (failure != null) {
                        stopped.remove(key);
                        errors.add(new ChildError.TimedOut(key, "the deletion of its state"));
                    }
                }));
            }
        }
        return CompletableFuture.allOf(deletions.toArray(CompletableFuture[]::new))
            .handle((_, _) -> new StopResult(stopped, errors));
    }

    private @Nullable ChildRecord purged(RegistryCommand command) {
        return (command instanceof RegistryCommand.Purge purge && purge.epoch() >= 0) ? this.view.get(purge.key())
                : null;
    }

    private void delete(ChildKey key, ChildRecord row) {
        this.permits.acquireUninterruptibly();
        this.store.deleteStopped(row.spec().type(), new StateClaim(key, row.startId(), row.epoch()))
            .whenComplete((forgotten, failure) -> {
                this.permits.release();
                if (failure != null) {
                    log.debug("Failed to delete the checkpoint of stopped child {}", key, failure);
                }
            });
    }

}
