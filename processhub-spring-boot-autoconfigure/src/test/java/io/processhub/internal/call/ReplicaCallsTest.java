package io.processhub.internal.call;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.mailbox.IncomingArguments;
import io.processhub.internal.mailbox.OutgoingCall;
import io.processhub.internal.time.Time;
import io.processhub.internal.type.ChildMethods;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests calls to specific replicas while the caller's member rejoins after a pause. */
class ReplicaCallsTest {

    private static final MemberId SELF = new MemberId("self");

    private final List<OutgoingCall> sent = new ArrayList<>();

    private boolean rejoining = true;

    private final ReplicaCalls calls = new ReplicaCalls(
            new CallRoutes(SELF, (_) -> null, List::of, () -> true, (_) -> new CompletableFuture<>(),
                    (_) -> new CompletableFuture<>(), (_) -> null, () -> this.rejoining),
            (batch) -> this.sent.addAll(batch.calls().values()), 0);

    @Test
    void callsWaitForTheRejoinAndKeepTheirOrder() {
        OutgoingCall first = call(Duration.ofMinutes(1));
        this.calls.sweep();
        assertThat(this.sent).isEmpty();
        this.rejoining = false;
        OutgoingCall second = call(Duration.ofMinutes(1));
        this.calls.sweep();
        OutgoingCall third = call(Duration.ofMinutes(1));
        assertThat(this.sent).containsExactly(first, second, third);
    }

    @Test
    void callThatTimedOutWhileWaitingIsNeverSent() {
        OutgoingCall call = call(Duration.ofSeconds(-1));
        this.rejoining = false;
        this.calls.sweep();
        assertThat(call.future()).isCompletedExceptionally();
        assertThat(this.sent).isEmpty();
        assertThat(this.calls.isEmpty()).isTrue();
    }

    private OutgoingCall call(Duration timeout) {
        OutgoingCall call = new OutgoingCall(ChildKey.of("k"), ChildMethods.RECEIVE,
                new IncomingArguments.Serialized("[]", ValueJson.PLAIN), String.class, Time.nanos() + timeout.toNanos(),
                Runnable::run, Map.of());
        this.calls.add(SELF, call);
        return call;
    }

}
