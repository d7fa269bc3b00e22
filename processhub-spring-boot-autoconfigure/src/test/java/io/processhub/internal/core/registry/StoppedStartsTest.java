package io.processhub.internal.core.registry;

import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.protocol.RegistryCommand;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

@Tag("cluster")
@Tag("supervision")
class StoppedStartsTest {

    private static final ChildSpec SPEC = ChildSpec.of("k", "worker", null);

    private static final ChildRecord FIRST = new ChildRecord(SPEC, 10, 1, List.of(), 1, 0);

    private static final ChildRecord SECOND = new ChildRecord(SPEC, 20, 1, List.of(), 2, 0);

    private static final ChildRecord TAKEN_OVER = new ChildRecord(SPEC, 30, 2, List.of(), 1, 0);

    private static ChildRecord stopped(ChildRecord record, long time, Ending ending) {
        return requireNonNull(new RegistryCommand.Remove(SPEC.key(), time, ending).apply(record));
    }

    /** Return the last record as corrected by a member that has seen all of them. */
    private static ChildRecord corrected(ChildRecord... seen) {
        StoppedStarts stops = new StoppedStarts(() -> false);
        IntStream.range(1, seen.length).forEach((i) -> stops.replaced(seen[i - 1], seen[i]));
        ChildRecord last = seen[seen.length - 1];
        RegistryCommand command = stops.correction(last);
        return (command != null) ? requireNonNull(command.apply(last)) : last;
    }

    @Test
    void onlyARequestedStopIsRepeated() {
        assertThat(corrected(stopped(FIRST, 5, Ending.stoppedBy("alice")), TAKEN_OVER).removedAt()).isEqualTo(5);
        assertThat(List.of(Ending.BY_HUB, Ending.stoppedBy("source tenants"), Ending.COMPLETED, Ending.failed("boom")))
            .allMatch((ending) -> corrected(stopped(FIRST, 5, ending), TAKEN_OVER).equals(TAKEN_OVER));
    }

    @Test
    void newStartSurvivesTheCorrectionOfAMemberThatMissedIt() {
        ChildRecord tombstone = stopped(FIRST, 5, Ending.BY_APPLICATION);
        ChildRecord result = corrected(tombstone, SECOND, TAKEN_OVER, corrected(tombstone, TAKEN_OVER));
        assertThat(result).returns(2L, ChildRecord::startId).returns(false, ChildRecord::isRemoved);
    }

    @Test
    void laterStopEndsTheNewStartToo() {
        assertThat(corrected(stopped(FIRST, 5, Ending.BY_APPLICATION), SECOND, TAKEN_OVER,
                stopped(TAKEN_OVER, 9, Ending.BY_APPLICATION))
            .isRemoved()).isTrue();
    }

    @Test
    void recentStopIsRememberedHoweverManyFollow() {
        StoppedStarts stops = new StoppedStarts(() -> false);
        for (int start = 1; start <= 100_001; start++) {
            stops.replaced(stopped(new ChildRecord(SPEC, 10, 1, List.of(), start, 0), 5, Ending.BY_APPLICATION),
                    SECOND);
        }
        assertThat(stops.trim(100_000, Instant.ofEpochMilli(5))).isFalse();
        assertThat(stops.correction(TAKEN_OVER)).isNotNull();

        assertThat(stops.trim(100_000, Instant.ofEpochMilli(6))).isTrue();
        assertThat(stops.correction(TAKEN_OVER)).isNull();
        assertThat(stops.correction(SECOND)).isNotNull();
    }

}
