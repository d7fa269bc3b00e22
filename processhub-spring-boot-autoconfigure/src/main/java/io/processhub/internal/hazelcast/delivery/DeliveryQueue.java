package io.processhub.internal.hazelcast.delivery;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sends messages to one Hazelcast member in order. Messages are sent in batches, called
 * deliveries. Only one delivery is in flight at a time, because Hazelcast may reorder
 * concurrent operations. Messages that are queued meanwhile form the next delivery.
 * <p>
 * An idle queue sends a single call or reply one-way, and expects a receipt with the next
 * delivery in the opposite direction. If another message is queued before the receipt
 * arrives, or none arrives in time, the next delivery begins with a copy of that message.
 * No message therefore waits for a receipt or overtakes a one-way message.
 * <p>
 * If a delivery that is not {@linkplain RepeatedDelivery repeated} is not acknowledged
 * within a timeout, the next one is sent anyway, because Hazelcast would take long to
 * report a broken connection. The unacknowledged delivery may then still arrive, out of
 * order. This class is thread-safe and never blocks.
 */
final class DeliveryQueue {

    private static final Logger log = EscapingLogger.of(DeliveryQueue.class);

    private static final int MAX_QUEUED = 200_000;

    private static final Size MAX_BATCH_SIZE = Size.of("DeliveryQueue.MAX_BATCH_SIZE", 1_000);

    /** Limits how long one delivery occupies the connection. */
    private static final Size MAX_BATCH_BYTES = Size.of("DeliveryQueue.MAX_BATCH_BYTES", 256 * 1024);

    private static final Duration RECEIPT_TIMEOUT = Duration.ofMillis(20);

    private static final Duration ROUTINE_GAP = Duration.ofMillis(600);

    private final Map<Class<?>, Long> routineSentAt = new ConcurrentHashMap<>();

    private final LogThrottle drops = new LogThrottle(log);

    private final String node;

    private final boolean urgent;

    private final DeliveryTimer receiptTimer = new DeliveryTimer(RECEIPT_TIMEOUT);

    private final DeliveryTimer timer;

    private final DeliveryQueues.Carrier carrier;

    private final Queue<Parcel> waiting = new ArrayDeque<>();

    private boolean busy;

    /**
     * The latest one-way message. It is set only while nothing else is queued or in
     * flight.
     */
    private @Nullable Parcel unconfirmed;

    /**
     * Whether the previous delivery reached the hub and held at most a copy and one new
     * message. Under heavier traffic, most one-way messages would have to be repeated.
     */
    private volatile boolean oneWayAllowed;

    private volatile long lastRoundTrip;

    private volatile long previousRoundTrip;

    /**
     * Create an empty queue.
     * @param timeout how long an unacknowledged delivery delays the next one
     * @param urgent whether the deliveries may overtake other traffic to the node
     */
    DeliveryQueue(String node, Duration timeout, boolean urgent, DeliveryQueues.Carrier carrier) {
        this.node = node;
        this.timer = new DeliveryTimer(timeout);
        this.urgent = urgent;
        this.carrier = carrier;
    }

    void send(List<Parcel> parcels) {
        if (parcels.size() > 1
                || (parcels.size() == 1 && !sendOneWay(parcels.getFirst()) && !sendRoutine(parcels.getFirst()))) {
            enqueue(parcels);
        }
    }

    private boolean sendOneWay(Parcel parcel) {
        if (!this.oneWayAllowed || !parcel.suitsOneWay()) {
            return false;
        }
        Parcel numbered;
        synchronized (this.waiting) {
            if (!isIdle()) {
                return false;
            }
            numbered = parcel.numbered();
            this.unconfirmed = numbered;
        }
        CompletableFuture<?> overdue = new CompletableFuture<>();
        overdue.whenComplete((_, _) -> enqueue(List.of()));
        this.receiptTimer.watch(overdue);
        this.carrier.sendOneWay(numbered);
        return true;
    }

    /**
     * Send an occasional lease message without an acknowledgment, which halves the
     * traffic at rest. If it is lost, the next one follows sooner and is acknowledged.
     */
    private boolean sendRoutine(Parcel parcel) {
        if (!parcel.isRoutine() || !this.carrier.repeats()) {
            return false;
        }
        long now = Time.nanos();
        Long previous = this.routineSentAt.put(parcel.message().getClass(), now);
        if (previous == null || now - previous < ROUTINE_GAP.toNanos() || !isIdle()) {
            return false;
        }
        this.carrier.sendOneWay(parcel);
        return true;
    }

    private void enqueue(List<Parcel> parcels) {
        synchronized (this.waiting) {
            if (this.waiting.size() >= MAX_QUEUED && !parcels.isEmpty()) {
                this.drops.warn(this.node,
                        "Dropped {} messages to node {}, because the limit of {} waiting messages is reached. That"
                                + " member or the network is too slow. The calls among them time out.",
                        parcels.size(), this.node, MAX_QUEUED);
                return;
            }
            if (awaitsReceipt()) {
                this.waiting.add(this.unconfirmed);
            }
            this.unconfirmed = null;
            this.waiting.addAll(parcels);
            if (this.busy || this.waiting.isEmpty()) {
                return;
            }
            this.busy = true;
        }
        deliver();
    }

    /** Return whether no message is queued or in flight. */
    boolean isIdle() {
        synchronized (this.waiting) {
            return !this.busy && !awaitsReceipt();
        }
    }

    /**
     * Return the shorter of the last two round trips, because one may include a pause.
     */
    long roundTripNanos() {
        return Math.min(this.lastRoundTrip, this.previousRoundTrip);
    }

    private boolean awaitsReceipt() {
        return this.unconfirmed != null && !this.carrier.receipts().isConfirmed(this.unconfirmed.number());
    }

    private void deliver() {
        List<Parcel> parcels = next();
        if (!parcels.isEmpty()) {
            long sentAt = Time.nanos();
            CompletableFuture<?> begun = begin(parcels);
            if (this.urgent || !this.carrier.repeats()) {
                this.timer.watch(begun);
            }
            begun.whenComplete((delivered, failure) -> {
                this.oneWayAllowed = Boolean.TRUE.equals(delivered) && parcels.size() <= 2;
                this.previousRoundTrip = this.lastRoundTrip;
                this.lastRoundTrip = Boolean.TRUE.equals(delivered) ? Time.nanos() - sentAt : 0;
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
            return this.carrier.deliver(this.urgent, parcels);
        }
        catch (RuntimeException | Error ex) {
            return CompletableFuture.failedFuture(ex);
        }
    }

    private List<Parcel> next() {
        List<Parcel> parcels = new ArrayList<>();
        int bytes = 0;
        while (parcels.size() < MAX_BATCH_SIZE.get() && bytes < MAX_BATCH_BYTES.get()) {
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
