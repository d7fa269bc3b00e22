package io.processhub.sample;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.processhub.sample.Fault.StateLoss;
import io.processhub.sample.Target.State;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that the fault suite detects lost and outdated states. */
@Tag("project")
class StateVerdictTest {

    private static final State EMPTY = new State(0, 0);

    @Test
    void stateThatIsRestoredPasses() {
        assertThat(verdict("", EMPTY, new State(9, 1), new State(7, 50)).violations(StateLoss.NONE)).isEmpty();
    }

    @Test
    void counterThatRestartsAndCatchesUpFails() {
        assertThat(verdict("", EMPTY, new State(9, 500)).violations(StateLoss.NONE)).containsExactly("site-1");
    }

    @Test
    void olderStateThatCatchesUpAlwaysFails() {
        StateVerdict verdict = verdict("", new State(7, 49), new State(7, 500));
        assertThat(StateLoss.values())
            .allSatisfy((loss) -> assertThat(verdict.violations(loss)).containsExactly("site-1"));
    }

    @Test
    void lossMustBeBothPermittedAndReported() {
        for (String report : List.of("Lost state of child site-1: NO_COPY",
                "Any saved state of child site-1 is lost")) {
            assertThat(verdict(report, EMPTY).violations(StateLoss.REPORTED)).isEmpty();
            assertThat(verdict(report, EMPTY).violations(StateLoss.NONE)).containsExactly("site-1");
            assertThat(verdict(report.replace("site-1", "site-10"), EMPTY).violations(StateLoss.REPORTED))
                .containsExactly("site-1");
        }
    }

    @Test
    void reportWithoutALossFails() {
        assertThat(verdict("Lost state of child site-1: NO_COPY", new State(7, 50)).violations(StateLoss.ALL))
            .containsExactly("site-1");
    }

    private static StateVerdict verdict(String log, State... states) {
        Calls calls = Calls.of(IntStream.range(0, states.length)
            .mapToObj((i) -> new Target.Call("site-1", "A", 1, 1, i, i, states[i])));
        return StateVerdict.of(Map.of("site-1", new State(7, 50)), calls, List.of(log));
    }

}
