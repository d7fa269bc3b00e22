package io.processhub.internal.feature.source;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.support.time.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("sources")
class MissingChildrenTest {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final MissingChildren missing = new MissingChildren(SourceSettings.DEFAULT);

    @Test
    void eachChildOfALargeRemovalIsConfirmedOnItsOwn() {
        assertThat(this.missing.stoppable(keys(60), 100, false, 0)).isEmpty();
        assertThat(this.missing.stoppable(keys(70), 100, false, 30 * SECOND)).isEmpty();
        assertThat(this.missing.stoppable(keys(80), 100, false, 60 * SECOND)).isEqualTo(keys(60));
    }

    @Test
    void aChildThatReappearsIsCountedFromTheStart() {
        this.missing.stoppable(keys(60), 100, false, 0);
        this.missing.stoppable(keys(60), 100, false, 30 * SECOND);
        this.missing.stoppable(List.of(), 100, false, 60 * SECOND);
        assertThat(this.missing.stoppable(keys(60), 100, false, 90 * SECOND)).isEmpty();
    }

    @Test
    void pollsInQuickSuccessionNeedOneMorePollAfterFiveSeconds() {
        for (int i = 0; i < 3; i++) {
            assertThat(this.missing.stoppable(keys(60), 100, false, i * SECOND)).isEmpty();
        }
        assertThat(this.missing.nanosUntilNextPoll(2 * SECOND)).isEqualTo(3 * SECOND);
        assertThat(this.missing.stoppable(keys(60), 100, false, 5 * SECOND)).isEqualTo(keys(60));
    }

    @Test
    void aSourceThatIsAlwaysLateCanStopChildren() {
        assertThat(this.missing.stoppable(keys(1), 100, true, 0)).isEmpty();
        assertThat(this.missing.stoppable(keys(1), 100, true, 70 * SECOND)).isEmpty();
        assertThat(this.missing.stoppable(keys(1), 100, true, 140 * SECOND)).isEqualTo(keys(1));
    }

    @Test
    void aShareOfZeroStopsNoChild() {
        MissingChildren never = new MissingChildren(
                new SourceSettings(Duration.ofSeconds(30), 0, false, Duration.ofSeconds(30), Duration.ZERO, Time.WALL));
        for (int i = 0; i < 4; i++) {
            assertThat(never.stoppable(keys(1), 1, false, i * SECOND * 30)).isEmpty();
        }
    }

    private static List<ChildKey> keys(int count) {
        return IntStream.range(0, count).mapToObj((i) -> ChildKey.of("k" + i)).toList();
    }

}
