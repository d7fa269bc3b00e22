package io.processhub.internal.execution.type;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.internal.support.json.ValueJson;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests the errors of a stream that does not complete. */
@Tag("calls")
class EndlessReplyTest {

    @Test
    void timeoutOfCallerNamesWatch() {
        assertThatExceptionOfType(ChildCallException.class).isThrownBy(timingOut(false).prices()::blockLast)
            .withMessageContainingAll("did not complete", "watch")
            .matches((ex) -> ex.reason() == Reason.TIMED_OUT && ex.isRetrySafe() && !ex.wasNotExecuted());
    }

    @Test
    void callThatWasNotExecutedIsNotBlamedOnItsReply() {
        assertThatThrownBy(timingOut(true).prices()::blockLast).hasMessage("timed out");
    }

    @Test
    void childCancelsStreamAndNamesWatch() {
        AtomicBoolean canceled = new AtomicBoolean();
        Flux<Integer> endless = Flux.just(1).concatWith(Flux.never()).doOnCancel(() -> canceled.set(true));
        assertThatThrownBy(ReactiveReturnAdapter.future(endless, Duration.ofMillis(1)).toCompletableFuture()::join)
            .hasMessageContainingAll("did not complete", "watch");
        await().untilTrue(canceled);
    }

    private static Ticker timingOut(boolean notExecuted) {
        return ChildClient.of(Ticker.class, ChildKey.of("a"), CallOptions.defaults(),
                (key, _, _, _) -> CompletableFuture
                    .failedFuture(new ChildCallException(key, Reason.TIMED_OUT, "timed out", null, notExecuted, true)),
                ValueJson.PLAIN);
    }

    interface Ticker {

        Flux<Integer> prices();

    }

}
