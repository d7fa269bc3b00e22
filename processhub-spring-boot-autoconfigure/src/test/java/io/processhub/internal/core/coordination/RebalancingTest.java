package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.util.List;

import io.processhub.Member;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubEvent.RedistributionEnded;
import io.processhub.ProcessHubEvent.RedistributionStarted;
import io.processhub.internal.core.protocol.MemberProfile;
import io.processhub.internal.core.protocol.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the events and status of a redistribution after a membership change. */
@Tag("handover")
@Tag("events")
class RebalancingTest {

    private static final Member C = CoordinatorHarness.member("c");

    @Test
    void redistributionEndsWhenTheLastChildHasMoved() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 20);
        assertThat(one.isRedistributing()).isFalse();
        one.join(B);
        assertThat(one.isRedistributing()).isTrue();
        assertThat(one.published(RedistributionStarted.class))
            .containsExactly(new RedistributionStarted(List.of(B.id()), List.of()));
        one.tickAfter(Duration.ofSeconds(3));
        assertThat(one.isRedistributing()).as("while children are still stopping").isTrue();
        assertThat(one.moveAll(B)).isNotEmpty();
        one.tickAfter(Duration.ofSeconds(2));
        assertThat(one.isRedistributing()).isFalse();
        assertThat(one.published(RedistributionEnded.class)).singleElement().satisfies((ended) -> {
            assertThat(ended.complete()).isTrue();
            assertThat(ended.duration()).isBetween(Duration.ofSeconds(3), Duration.ofSeconds(6));
        });
    }

    @Test
    void overlappingRedistributionsEndTogether() {
        CoordinatorHarness one = CoordinatorHarness.alone();
        one.join(B);
        one.tickAfter(Duration.ofMillis(800));
        one.nodes(A, B, C);
        one.receive(new Message.Hello(C, true, false, false, false, MemberProfile.NONE, false));
        one.tickAfter(Duration.ofMillis(800));
        assertThat(one.isRedistributing()).isTrue();
        one.tickAfter(Duration.ofMillis(800));
        assertThat(one.isRedistributing()).isFalse();
        one.nodes(A, B);
        List<ProcessHubEvent> told = one.published(ProcessHubEvent.class)
            .stream()
            .filter((event) -> event instanceof RedistributionStarted || event instanceof RedistributionEnded)
            .toList();
        assertThat(told).containsExactly(new RedistributionStarted(List.of(B.id()), List.of()),
                new RedistributionStarted(List.of(C.id()), List.of()),
                new RedistributionEnded(Duration.ofMillis(2400), true),
                new RedistributionStarted(List.of(), List.of(C.id())));
    }

    @Test
    void redistributionTimesOutWhenAChildDoesNotStop() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 20);
        one.join(B);
        one.tickAfter(Duration.ofSeconds(59));
        assertThat(one.isRedistributing()).isTrue();
        one.tickAfter(Duration.ofSeconds(2));
        assertThat(one.isRedistributing()).isFalse();
        assertThat(one.published(RedistributionEnded.class)).extracting(RedistributionEnded::complete)
            .containsExactly(false);
    }

}
