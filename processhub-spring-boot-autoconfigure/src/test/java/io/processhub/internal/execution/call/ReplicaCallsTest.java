package io.processhub.internal.execution.call;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.internal.execution.mailbox.IncomingArguments;
import io.processhub.internal.execution.mailbox.OutgoingCall;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.time.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests calls to specific replicas while the caller's member rejoins after a pause. */
@Tag("calls")
@Tag("replicas")
class ReplicaCallsTest {

    private final List<OutgoingCall> sent = new ArrayList<>();

    private final FixedRoutes routes = new FixedRoutes(List.of());

    private final ReplicaCalls calls = new ReplicaCalls(this.routes,
            (batch) -> this.sent.addAll(batch.calls().values()), 0);

    @Test
    void callsWaitForTheRejoinAndKeepTheirOrder() {
        this.routes.rejoining = true;
        OutgoingCall first = call(Duration.ofMinutes(1));
        this.calls.sweep();
        assertThat(this.sent).isEmpty();
        this.routes.rejoining = false;
        OutgoingCall second = call(Duration.ofMinutes(1));
        this.calls.sweep();
        OutgoingCall third = call(Duration.ofMinutes(1));
        assertThat(this.sent).containsExactly(first, second, third);
    }

    @Test
    void callThatTimedOutWhileWaitingIsNeverSent() {
        this.routes.rejoining = true;
        OutgoingCall call = call(Duration.ofSeconds(-1));
        this.routes.rejoining = false;
        this.calls.sweep();
        assertThat(call.future()).isCompletedExceptionally();
        assertThat(this.sent).isEmpty();
        assertThat(this.calls.isEmpty()).isTrue();
    }

    private OutgoingCall call(Duration timeout) {
        OutgoingCall call = new OutgoingCall(ChildKey.of("k"), ChildMethods.RECEIVE,
                new IncomingArguments.Serialized("[]", ValueJson.PLAIN), String.class, Time.nanos() + timeout.toNanos(),
                Runnable::run, Map.of());
        this.calls.add(FixedRoutes.SELF, call);
        return call;
    }

}
