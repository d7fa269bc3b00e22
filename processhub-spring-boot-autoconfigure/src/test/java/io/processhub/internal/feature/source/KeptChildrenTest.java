package io.processhub.internal.feature.source;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

import io.processhub.ChildSpec;
import io.processhub.internal.core.metadata.Pauses;
import io.processhub.internal.feature.source.MissingChildren.Kept;
import io.processhub.internal.support.time.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("sources")
class KeptChildrenTest {

    private static final Duration KEPT = Duration.ofHours(1);

    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private static final ChildSpec SPEC = ChildSpec.of("acme", "feed", null);

    @Test
    void anotherMemberStopsAPausedChildWhenItsTimeHasElapsed() {
        List<ChildSpec> paused = kept(0.5).keep(List.of(SPEC), Set.of(), NOW).paused();

        assertThat(paused).singleElement().matches(Pauses::isDeclared);
        assertThat(kept(0.5).keep(paused, Set.of(), NOW.plus(KEPT).minusMillis(1)))
            .isEqualTo(new Kept(List.of(), List.of()));
        assertThat(kept(0.5).keep(paused, Set.of(), NOW.plus(KEPT)).expired()).containsExactly(SPEC.key());
    }

    @Test
    void sourceThatMayStopNoChildrenOnlyPausesThem() {
        MissingChildren kept = kept(0);
        List<ChildSpec> paused = kept.keep(List.of(SPEC), Set.of(), NOW).paused();

        assertThat(paused).hasSize(1);
        assertThat(kept.keep(paused, Set.of(), NOW.plus(KEPT)).expired()).isEmpty();
    }

    @Test
    void childThatCannotBePausedIsStoppedOnlyAfterAnUninterruptedAbsence() {
        MissingChildren kept = kept(0.5);
        kept.keep(List.of(SPEC), Set.of(), NOW.minus(KEPT));
        kept.keep(List.of(), Set.of(), NOW.minusSeconds(1));

        assertThat(kept.keep(List.of(SPEC), Set.of(), NOW).expired()).isEmpty();
        assertThat(kept.keep(List.of(SPEC), Set.of(), NOW.plus(KEPT)).expired()).containsExactly(SPEC.key());
    }

    @Test
    void negativeTimeIsRejected() {
        assertThatThrownBy(() -> new SourceSettings(KEPT, 0.5, false, KEPT, KEPT.negated(), Time.WALL))
            .hasMessage("keep-removed: PT-1H (expected: 0 or more)");
    }

    private static MissingChildren kept(double maxStoppedShare) {
        return new MissingChildren(new SourceSettings(KEPT, maxStoppedShare, false, KEPT, KEPT, Time.WALL));
    }

}
