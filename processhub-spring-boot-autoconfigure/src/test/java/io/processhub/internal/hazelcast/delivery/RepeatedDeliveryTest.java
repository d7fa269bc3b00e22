package io.processhub.internal.hazelcast.delivery;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

import com.hazelcast.core.MemberLeftException;
import com.hazelcast.core.OperationTimeoutException;
import io.processhub.internal.hazelcast.bridge.Delivery;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the delivery of messages over a connection that loses or delays them. */
@Tag("cluster")
class RepeatedDeliveryTest {

    private final BlockingQueue<CompletableFuture<Object>> requests = new LinkedBlockingQueue<>();

    private CompletableFuture<Object> response;

    private void start(Duration interval) {
        this.response = new RepeatedDelivery(new Delivery(), (_) -> {
            CompletableFuture<Object> request = new CompletableFuture<>();
            this.requests.add(request);
            return request;
        }, new DeliveryTimer(interval)).start();
    }

    @Test
    void anInquiryReplacesALostResponse() throws InterruptedException {
        start(Duration.ofMillis(1));
        this.requests.take().completeExceptionally(new OperationTimeoutException("lost"));
        assertThat(this.response).isNotDone();
        this.requests.take().complete(true);
        assertThat(this.response).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(true);
    }

    @Test
    void aMissingDeliveryIsSentAgain() {
        start(Duration.ofHours(1));
        this.requests.remove().complete(Delivery.MISSING);
        assertThat(this.response).isNotDone();
        this.requests.remove().complete(true);
        assertThat(this.response).isCompletedWithValue(true);
        assertThat(this.requests).isEmpty();
    }

    @Test
    void aDeliveryFailsWhenItsTargetHasLeft() {
        start(Duration.ofHours(1));
        this.requests.remove().completeExceptionally(new MemberLeftException());
        assertThat(this.response).isCompletedExceptionally();
    }

}
