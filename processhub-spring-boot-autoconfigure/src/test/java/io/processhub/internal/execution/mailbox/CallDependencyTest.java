package io.processhub.internal.execution.mailbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.time.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Tests the failure of a deadlocked call that its caller's member holds. */
@Tag("calls")
class CallDependencyTest {

    private final List<Runnable> completions = new ArrayList<>();

    private final List<DeadlockProbe> probes = new ArrayList<>();

    private final OutgoingCall call = new OutgoingCall(ChildKey.of("a"), ChildMethods.RECEIVE,
            new IncomingArguments.Serialized("[]", ValueJson.PLAIN), String.class, Time.after(Duration.ofHours(1)),
            this.completions::add, Map.of());

    private final CallDependency dependency = new CallDependency(this.call,
            (_, context) -> this.probes.add(DeadlockProbe.read(context)));

    @Test
    void theCallerLearnsOfTheDeadlockAndNotOfTheTimeoutThatFollows() {
        detectDeadlock();
        assertThat(this.call.isExpired(Time.nanos())).isTrue();
        this.call.fail(Reason.TIMED_OUT, "timed out");
        completeInReverseOrder();
        assertThatException().isThrownBy(this.call.future()::join)
            .withMessageContaining("Deadlock: the calls a -> a wait for each other");
    }

    @Test
    void aCallThatHasRepliedIsNotReportedAsDeadlocked() {
        this.call.complete(new CallResult.Shared("reply"));
        detectDeadlock();
        completeInReverseOrder();
        assertThat(this.call.future()).isCompletedWithValue("reply");
    }

    @Test
    void aCallThatIsDeadlockedBeforeItEntersItsLaneReleasesItsReservation() {
        AtomicInteger releases = new AtomicInteger();
        detectDeadlock();
        this.call.onEnd(releases::incrementAndGet);
        this.call.fail(Reason.TIMED_OUT, "timed out");
        assertThat(releases).hasValue(1);
    }

    private void detectDeadlock() {
        this.dependency.probe(DeadlockProbe.NONE);
        this.dependency.probe(this.probes.getFirst().arrived(DeadlockProbe.State.HELD));
    }

    /** Each completion has its own thread, so a later one can overtake an earlier one. */
    private void completeInReverseOrder() {
        this.completions.reversed().forEach(Runnable::run);
    }

}
