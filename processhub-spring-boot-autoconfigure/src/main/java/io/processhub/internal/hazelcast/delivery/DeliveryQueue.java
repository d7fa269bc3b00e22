package io.processhub.internal.hazelcast.delivery;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.processhub.internal.runtime.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Parcels for one node, delivered in their order. One delivery is on its way at a time,
 * since Hazelcast runs two of them in any order; what comes meanwhile goes together with
 * the next one. A delivery that nobody confirms is waited for only so long: its
 * connection broke, and Hazelcast would tell a quarter of a minute later. If it arrives
 * after all, it arrives late. Safe for many threads; never blocks.
 */
final class DeliveryQueue {

    private static final Logger log = EscapingLogger.of(DeliveryQueue.class);

    private static final int MOST_WAITING = 200_000;

    private static final int MOST_IN_ONE = 1_000;

    /** So that nothing on the same connection waits long for a delivery to pass. */
    private static final int ENOUGH_BYTES = 256 * 1024;

    private final String node;

    private final DeliveryTimer timer;

    private final Function<List<Parcel>, CompletableFuture<?>> delivery;

    private final Queue<Parcel> waiting = new ArrayDeque<>();

    private boolean busy;

    /**
     * Queue that is empty.
     * @param patience how long one delivery holds up the next if it is not confirmed
     * @param delivery begins a delivery; completes when it has arrived, or failed
     */
    DeliveryQueue(String node, Duration patience, Function<List<Parcel>, CompletableFuture<?>> delivery) {
        this.node = node;
        this.timer = new DeliveryTimer(patience);
        this.delivery = delivery;
    }

    void send(List<Parcel> parcels) {
        if (parcels.isEmpty()) {
            return;
        }
        synchronized (this.waiting) {
            if (this.waiting.size() >= MOST_WAITING) {
                log.debug("{} messages to node {} dropped: {} wait already", parcels.size(), this.node,
                        this.waiting.size());
                return;
            }
            this.waiting.addAll(parcels);
            if (this.busy) {
                return;
            }
            this.busy = true;
        }
        deliver();
    }

    /** Whether nothing waits, and nothing is on its way. */
    boolean isIdle() {
        synchronized (this.waiting) {
            return !this.busy;
        }
    }

    private void deliver() {
        List<Parcel> parcels = next();
        if (!parcels.isEmpty()) {
            CompletableFuture<?> begun = begin(parcels);
            this.timer.watch(begun);
            begun.whenComplete((delivered, failure) -> {
                if (failure != null) {
                    log.debug("{} messages to node {} not confirmed", parcels.size(), this.node, failure);
                }
                deliver();
            });
        }
    }

    /** Whatever is wrong with a delivery must not hold up the next one. */
    private CompletableFuture<?> begin(List<Parcel> parcels) {
        try {
            return this.delivery.apply(parcels);
        }
        catch (RuntimeException | Error ex) {
            return CompletableFuture.failedFuture(ex);
        }
    }

    private List<Parcel> next() {
        List<Parcel> parcels = new ArrayList<>();
        int bytes = 0;
        while (parcels.size() < MOST_IN_ONE && bytes < ENOUGH_BYTES) {
            Parcel parcel = poll(parcels.isEmpty());
            if (parcel == null) {
                break;
            }
            try {
                bytes += parcel.bytes().length;
                parcels.add(parcel);
            }
            catch (RuntimeException | Error ex) {
                log.error("a message to node {} cannot be sent, the next ones can: {}", this.node,
                        parcel.message().getClass().getSimpleName(), ex);
            }
        }
        return parcels;
    }

    private @Nullable Parcel poll(boolean endIfEmpty) {
        synchronized (this.waiting) {
            Parcel parcel = this.waiting.poll();
            this.busy &= parcel != null || !endIfEmpty;
            return parcel;
        }
    }

}
