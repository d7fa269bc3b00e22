package io.processhub.internal.cluster.records;

import java.io.Serial;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the durable store rejects some commands of a batch for the registry map.
 * The rejected commands were not applied, but all others were.
 */
public final class RejectedCommandsException extends RuntimeException {

    @Serial
    private static final long serialVersionUID = 1L;

    private final transient List<@Nullable ChildRecord> records;

    private final transient Map<ChildKey, String> reasons;

    /**
     * Create an exception for a partially rejected batch.
     * @param records the current records in the order of the commands, with {@code null}
     * for missing records and rejected commands
     * @param reasons the reason for each rejected child; must not be empty
     */
    public RejectedCommandsException(List<@Nullable ChildRecord> records, Map<ChildKey, String> reasons) {
        super(reasons.values().iterator().next());
        this.records = records;
        this.reasons = Map.copyOf(reasons);
    }

    public List<@Nullable ChildRecord> records() {
        return this.records;
    }

    public Map<ChildKey, String> reasons() {
        return this.reasons;
    }

}
