package io.processhub.internal.monitor;

import java.time.Duration;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.protocol.ChildHistory;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.time.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link RunJournal}. */
@Tag("supervision")
class RunJournalTest {

    private final RunJournal journal = new RunJournal();

    @Test
    void onlyTheLatestFailuresOfTheLatestChildrenAreRetained() {
        fail("oldest", "feed", "refused");
        IntStream.range(1, RunJournal.MAX_CHILDREN).forEach((i) -> fail("c" + i, "feed", "refused"));
        IntStream.range(0, 7).forEach((i) -> fail("latest", "feed", "e" + i));
        assertThat(this.journal.find(ChildKey.of("oldest"), 0, 99).failures()).isEmpty();
        assertThat(this.journal.find(ChildKey.of("latest"), 0, 99).failures()).map(ChildHistory.Failure::error)
            .containsExactly("e6", "e5", "e4", "e3", "e2");
    }

    @Test
    void onlyHealthyRunsOfTheSameTypeRuleOutABrokenRelease() {
        fail("a", "feed", "refused");
        this.journal.ended("job", Duration.ofMinutes(1), true);
        this.journal.ended("feed", Duration.ofSeconds(9), false);
        assertThat(this.journal.suspects("feed", 1)).isOne();
        this.journal.ended("feed", Duration.ofSeconds(10), false);
        assertThat(this.journal.suspects("feed", 1)).isZero();
        assertThat(this.journal.suspects("feed", 3)).isEqualTo(2);
    }

    @Test
    void typeThatFirstFailsLongAfterTheRolloutDoesNotCount() {
        fail("a", "early", "refused");
        Time.advance(Duration.ofMinutes(11));
        fail("b", "late", "refused");
        assertThat(this.journal.suspects("early", 1)).isOne();
        assertThat(this.journal.suspects("late", 1)).isZero();
    }

    private void fail(String id, String type, String error) {
        this.journal.record(new Effect.RecordExit(ChildKey.of(id), type, 1, error, null));
    }

}
