package io.processhub.internal.hub;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.protocol.ChildTraits;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.registry.RegistryView;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.store.HubStores;
import io.processhub.internal.store.StateClaim;
import io.processhub.internal.type.ChildTypes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Deletes the checkpoints of stopped children: when the last claim is released, and again
 * when the registry record is purged. The first instance of a new child with the same ID
 * discards a checkpoint that is left behind.
 */
final class CheckpointCleaner {

    private static final Logger log = EscapingLogger.of(CheckpointCleaner.class);

    private static final int MAX_CONCURRENT_DELETES = 32;

    private final HubStores store;

    private final ChildTypes types;

    private final RegistryView view;

    private final Semaphore permits = new Semaphore(MAX_CONCURRENT_DELETES);

    CheckpointCleaner(HubStores store, ChildTypes types, RegistryView view) {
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
