package io.processhub.internal.core.request;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.metadata.Ending;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests changes of a running child whose first registry command gets no response. */
@Tag("supervision")
class RetriedRequestsTest {

    private static final ChildSpec CHILD = CoordinatorHarness.specs(1).getFirst();

    private final CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);

    static Stream<CoordinatorInput> requests() {
        Duration timeout = Duration.ofSeconds(10);
        List<ChildKey> keys = List.of(CHILD.key());
        return Stream.of(new CoordinatorInput.Stop(7, keys, timeout, Ending.BY_APPLICATION),
                new CoordinatorInput.SetPaused(7, keys, true, timeout),
                new CoordinatorInput.SetPaused(7, keys, false, timeout),
                new CoordinatorInput.Update(7, List.of(CHILD.args(new Json("1"))), List.of(), timeout));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void rejectedRetryReportsAnUnknownOutcome(CoordinatorInput request) {
        this.one.takeAll();
        this.one.receive(request);
        long first = lastCall();
        this.one.tickAfter(Duration.ofSeconds(8));
        this.one.receive(new CoordinatorInput.MapFailed(first, "timeout"));
        this.one.tickAfter(Duration.ofMillis(1500));
        this.one.receive(new CoordinatorInput.MapRejected(lastCall(), Collections.singletonList(null),
                Map.of(CHILD.key(), "down")));
        List<ChildError> errors = (request instanceof CoordinatorInput.Stop)
                ? this.one.take(Effect.CompleteStop.class).getFirst().result().errors()
                : this.one.take(Effect.CompleteUpdate.class).getFirst().result().errors();
        assertThat(errors).containsExactly(new ChildError.TimedOut(CHILD.key(), "the registry map"));
    }

    private long lastCall() {
        return this.one.take(Effect.CallMap.class).getLast().call();
    }

}
