package io.processhub.internal.execution.monitor;

import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.status.ChildHistory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link RunJournal}. */
@Tag("supervision")
class RunJournalTest {

    private final RunJournal journal = new RunJournal();

    @Test
    void onlyTheLatestFailuresOfTheLatestChildrenAreRetained() {
        fail("oldest", "refused");
        IntStream.range(1, RunJournal.MAX_CHILDREN).forEach((i) -> fail("c" + i, "refused"));
        IntStream.range(0, 7).forEach((i) -> fail("latest", "e" + i));
        assertThat(this.journal.find(ChildKey.of("oldest"), 0, 0, 99).failures()).isEmpty();
        assertThat(this.journal.find(ChildKey.of("latest"), 0, 0, 99).failures()).map(ChildHistory.Failure::error)
            .containsExactly("e6", "e5", "e4", "e3", "e2");
    }

    private void fail(String id, String error) {
        this.journal.record(new Effect.RecordExit(ChildKey.of(id), 1, error, null));
    }

}
