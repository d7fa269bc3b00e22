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
 * Sends messages to one Hazelcast member in order. Messages are sent in batches, called
 * deliveries. Only one delivery is in flight at a time, because Hazelcast may reorder
 * concurrent operations. Messages that are queued meanwhile form the next delivery.
 * <p>
 * If a delivery is not acknowledged within a timeout, the next one is sent anyway,
 * because Hazelcast would take about 15 s to report a broken connection. The
 * unacknowledged delivery may then still arrive, out of order. This class is thread-safe
 * and never blocks.
 */
final class DeliveryQueue {

    private static final Logger log = EscapingLogger.of(DeliveryQueue.class);

    private static final int MAX_QUEUED = 200_000;

    private static final int MAX_BATCH_SIZE = 1_000;

    /** Limits how long one delivery occupies the connection. */
    private static final int MAX_BATCH_BYTES = 256 * 1024;

    private final String node;

    private final DeliveryTimer timer;

    private final Function<List<Parcel>, CompletableFuture<?>> delivery;

    private final Queue<Parcel> waiting = new ArrayDeque<>();

    private boolean busy;

    /**
     * Create an empty queue.
     * @param timeout how long an unacknowledged delivery delays the next one
     * @param delivery starts a delivery; the result completes when it has arrived or
     * failed
     */
    DeliveryQueue(String node, Duration timeout, Function<List<Parcel>, CompletableFuture<?>> delivery) {
        this.node = node;
        this.timer = new DeliveryTimer(timeout);
        this.delivery = delivery;
    }

    void send(List<Parcel> parcels) {
        if (parcels.isEmpty()) {
            return;
        }
        synchronized (this.waiting) {
            if (this.waiting.size() >= MAX_QUEUED) {
                log.debug("Dropped {} messages to node {}: {} are already queued.", parcels.size(), this.node,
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

    /** Return whether no message is queued or in flight. */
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
                    log.debug("{} messages to node {} were not acknowledged.", parcels.size(), this.node, failure);
                }
                deliver();
            });
        }
    }

    /**
     * Start a delivery. An exception is returned as a failed future, so that it does not
     * block the next delivery.
     */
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
        while (parcels.size() < MAX_BATCH_SIZE && bytes < MAX_BATCH_BYTES) {
            Parcel parcel = poll(parcels.isEmpty());
            if (parcel == null) {
                break;
            }
            try {
                bytes += parcel.bytes().length;
                parcels.add(parcel);
            }
            catch (RuntimeException | Error ex) {
                log.error("Failed to serialize a message to node {}; skipping it: {}", this.node,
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
