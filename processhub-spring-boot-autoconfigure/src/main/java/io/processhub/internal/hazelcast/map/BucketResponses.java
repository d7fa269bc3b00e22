package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.cluster.records.RejectedCommandsException;
import io.processhub.internal.support.logging.FailureText;
import org.jspecify.annotations.Nullable;

/**
 * Collects the responses to registry commands that were sent to several map entries
 * ({@link RegistryBucket}s). The responses may arrive on any thread. This future
 * completes with the last response, or fails on the first failure or on timeout.
 * Rejections by the durable store are an exception: they are reported together after the
 * last response.
 */
final class BucketResponses extends TimedResponse<List<@Nullable ChildRecord>> {

    private final List<ChildKey> keys;

    private final @Nullable ChildRecord[] rows;

    private final AtomicInteger missingParts;

    /**
     * The durable store's reason for each rejected command, by the command's position.
     */
    private final Map<Integer, String> rejections = new ConcurrentHashMap<>();

    BucketResponses(List<ChildKey> keys, int parts, Duration timeout, Supplier<Duration> roundTrip) {
        super("registry map", timeout, roundTrip);
        this.keys = keys;
        this.rows = new ChildRecord[keys.size()];
        this.missingParts = new AtomicInteger(parts);
        if (parts == 0) {
            complete(List.of());
        }
    }

    /**
     * Accept the response for the commands at the given positions.
     * @return the positions to send again, whose rejection other commands have caused
     */
    List<Integer> gather(List<Integer> positions, @Nullable RowList part, @Nullable Throwable failure) {
        StoreRefusal refusal = FailureText.findCause(failure, StoreRefusal.class);
        if (part != null) {
            for (int i = 0; i < positions.size(); i++) {
                this.rows[positions.get(i)] = part.row(i);
            }
        }
        else if (refusal != null) {
            String reason = String.valueOf(refusal.getMessage());
            List<Integer> causes = positions.stream().filter((at) -> refusal.isCausedBy(this.keys.get(at))).toList();
            (causes.isEmpty() ? positions : causes).forEach((position) -> this.rejections.put(position, reason));
            List<Integer> others = positions.stream().filter((at) -> !this.rejections.containsKey(at)).toList();
            if (!others.isEmpty()) {
                return others;
            }
        }
        else {
            completeExceptionally(
                    (failure != null) ? failure : new IllegalStateException("The registry map returned no response"));
            return List.of();
        }
        if (this.missingParts.decrementAndGet() == 0) {
            completeWithAll();
        }
        return List.of();
    }

    private void completeWithAll() {
        if (this.rejections.isEmpty()) {
            complete(Collections.unmodifiableList(Arrays.asList(this.rows)));
            return;
        }
        Map<ChildKey, String> reasons = new HashMap<>();
        this.rejections.forEach((position, reason) -> reasons.put(this.keys.get(position), reason));
        List<@Nullable ChildRecord> some = new ArrayList<>(this.rows.length);
        Collections.addAll(some, this.rows);
        completeExceptionally(new RejectedCommandsException(some, reasons));
    }

}
