package io.processhub.internal.cluster.records;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildRecord;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * The distributed map that stores the registry: which children should run and which
 * members may run them. The map is shared by all nodes and has backups.
 */
public interface RegistryMap {

    /**
     * Apply commands with distinct keys, each atomically on the node that stores its
     * record. Never blocks. The returned stage fails after a timeout, but commands that
     * failed in this way may still be applied later. It fails with a
     * {@link RejectedCommandsException} if the durable store rejected some commands,
     * which are then not applied.
     * @return the resulting records in the order of the commands, with {@code null} where
     * no record exists
     */
    CompletionStage<List<@Nullable ChildRecord>> apply(List<RegistryCommand> commands);

    /**
     * Compare the records that are stored on this node with the member's local copy of
     * the registry. Never blocks the caller.
     * @param expiredBefore the time before which tombstones (records of stopped children)
     * have expired
     * @param others further nodes whose records are compared
     */
    CompletionStage<CoordinatorInput.Scanned> scan(RegistryView view, Instant expiredBefore, Set<String> others);

}
