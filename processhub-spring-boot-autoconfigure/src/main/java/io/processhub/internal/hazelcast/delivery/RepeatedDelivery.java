package io.processhub.internal.hazelcast.delivery;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

import com.hazelcast.core.OperationTimeoutException;
import io.processhub.internal.hazelcast.bridge.Delivery;
import io.processhub.internal.hazelcast.bridge.Receipts;

/**
 * Sends one delivery until it has arrived or its target has left. A connection that is
 * replaced loses what was in flight, and Hazelcast does not notice. While there is no
 * response, this class sends small inquiries, so that a slow link carries the messages
 * only once.
 */
final class RepeatedDelivery {

    /** The interval between two inquiries. */
    static final Duration INTERVAL = Duration.ofMillis(300);

    private final Delivery delivery;

    private final long batch = Receipts.nextNumber();

    private final Function<Delivery, CompletableFuture<Object>> transport;

    private final DeliveryTimer timer;

    private final CompletableFuture<Object> response = new CompletableFuture<>();

    private final AtomicInteger copies = new AtomicInteger();

    /**
     * Create an instance that has sent nothing yet.
     * @param timer a timer with the {@link #INTERVAL} that no other delivery is using
     */
    RepeatedDelivery(Delivery delivery, Function<Delivery, CompletableFuture<Object>> transport, DeliveryTimer timer) {
        this.delivery = delivery;
        this.transport = transport;
        this.timer = timer;
    }

    /** Send the delivery, and return its response. */
    CompletableFuture<Object> start() {
        scheduleInquiry();
        send(this.delivery.numbered(this.batch), 0);
        return this.response;
    }

    private void scheduleInquiry() {
        CompletableFuture<?> due = new CompletableFuture<>();
        due.whenComplete((_, _) -> {
            if (!this.response.isDone()) {
                scheduleInquiry();
                send(this.delivery.inquiry(this.batch), this.copies.get());
            }
        });
        synchronized (this.timer) {
            // Otherwise, the timer may already be watching the next delivery.
            if (!this.response.isDone()) {
                this.timer.watch(due);
            }
        }
    }

    private void send(Delivery request, int copy) {
        this.transport.apply(request).whenComplete((result, failure) -> {
            if (failure != null) {
                if (!(failure instanceof OperationTimeoutException)) {
                    this.response.completeExceptionally(failure);
                }
            }
            else if (!result.equals(Delivery.MISSING)) {
                this.response.complete(result);
            }
            else if (!this.response.isDone() && this.copies.compareAndSet(copy, copy + 1)) {
                send(this.delivery.numbered(this.batch), copy + 1);
            }
        });
    }

}
