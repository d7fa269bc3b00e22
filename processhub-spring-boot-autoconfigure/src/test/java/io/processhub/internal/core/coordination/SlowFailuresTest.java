package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.processhub.ChildSpec;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests children that run for longer than {@code restart.within} before they fail. */
@Tag("supervision")
class SlowFailuresTest {

    private static final ChildSpec CHILD = CoordinatorHarness.spec(0);

    private final CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);

    private int incarnation = 1;

    @ParameterizedTest
    @ValueSource(ints = { 5, 30, 60, 119 })
    void delayGrowsAndTheChildIsNotParked(int seconds) {
        assertThat(failAfter(seconds, seconds, seconds, seconds, seconds, seconds)).containsExactly(100, 200, 400, 800,
                1000, 1000);
    }

    @Test
    void delayGrowsIfQuickAndSlowFailuresAlternate() {
        assertThat(failAfter(60, 0, 60, 0, 60)).containsExactly(100, 200, 400, 800, 1000);
    }

    @Test
    void timeInTheConstructorDoesNotResetTheDelay() {
        failAfter(0);
        List<Integer> delays = new ArrayList<>();
        delays.add(end(0, new ExitReason.Failed("boom")));
        delays.add(end(600, new ExitReason.Failed("boom")));
        pass(600);
        up();
        delays.add(end(0, new ExitReason.Failed("boom")));
        assertThat(delays).containsExactly(200, 400, 800);
    }

    @Test
    void childThatOutlastsItsFailuresRestartsQuickly() {
        assertThat(failAfter(30, 30, 30, 60)).containsExactly(100, 200, 400, 100);
    }

    @Test
    void twoMinutesAlwaysResetTheDelay() {
        assertThat(failAfter(119, 119, 120, 180, 86_400)).containsExactly(100, 200, 100, 100, 100);
    }

    @Test
    void childThatReturnsAfterSomeWorkDoesNotBackOff() {
        for (int i = 0; i < 3; i++) {
            assertThat(end(5, new ExitReason.Completed())).isEqualTo(100);
            up();
        }
    }

    @Test
    void errorRemainsUntilTheChildHasOutlastedItsFailures() {
        failAfter(60, 60, 60);
        pass(2);
        assertThat(error()).isEqualTo("Failing repeatedly: boom");
        pass(117);
        assertThat(error()).isNotNull();
        pass(1);
        assertThat(error()).isNull();
    }

    @Test
    void childThatKeepsFailingAfterHealthyRunsIsMarkedUntilItHasOutlastedThem() {
        assertThat(failAfter(130, 130, 130)).containsOnly(100);
        pass(259);
        assertThat(error()).isEqualTo("Failing repeatedly after healthy runs: boom");
        pass(1);
        assertThat(error()).isNull();
    }

    @Test
    void childThatFailsOnceAnHourIsNeverMarked() {
        failAfter(3600, 3600, 3600, 3600);
        assertThat(error()).isEqualTo("boom");
    }

    @Test
    void errorOfASingleFailureIsClearedQuickly() {
        failAfter(100);
        assertThat(error()).isEqualTo("boom");
        pass(2);
        assertThat(error()).isNull();
    }

    /** Let each incarnation run for the given seconds, and return the delays in ms. */
    private List<Integer> failAfter(int... seconds) {
        List<Integer> delays = new ArrayList<>();
        for (int run : seconds) {
            delays.add(end(run, new ExitReason.Failed("boom")));
            up();
        }
        return delays;
    }

    private int end(int seconds, ExitReason reason) {
        pass(seconds);
        this.one.receive(new CoordinatorInput.ChildExited(CHILD.key(), 10, this.incarnation++, reason));
        int millis = 0;
        for (; this.one.take(Effect.StartChild.class).isEmpty(); millis += 100) {
            assertThat(millis).as("delay").isLessThan(2000);
            this.one.completeMapCalls();
            this.one.tickAfter(Duration.ofMillis(100));
        }
        this.one.completeMapCalls();
        return millis;
    }

    private void up() {
        this.one.receive(new CoordinatorInput.ChildUp(CHILD.key(), 10, this.incarnation));
    }

    private void pass(int seconds) {
        this.one.tickAfter(Duration.ofSeconds(seconds));
        this.one.completeMapCalls();
    }

    private @Nullable String error() {
        return this.one.claimInMap(CHILD).error();
    }

}
