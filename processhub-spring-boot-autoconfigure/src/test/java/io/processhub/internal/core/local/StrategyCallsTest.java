package io.processhub.internal.core.local;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.StrategyGuard;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.placement.OwnerStrategies;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.registry.Scoreboard;
import io.processhub.internal.core.registry.SynchronizationCalls;
import io.processhub.internal.core.settings.EffectiveSettings;
import io.processhub.internal.core.settings.SharedSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests custom strategies that return {@code null} in violation of their contract. */
@Tag("distribution")
@Tag("cluster")
class StrategyCallsTest {

    private static final ChildSpec CHILD = CoordinatorHarness.spec(0);

    private final LocalMember member = new LocalMember(CoordinatorHarness.A, 0);

    private StrategyCalls calls(DistributionStrategy distribution) {
        return new StrategyCalls(
                this.member, new RegistryView(), new Scoreboard(this.member), new EffectiveSettings(this.member,
                        SharedSettings.NONE, new OwnerStrategies(distribution, new Singularity())),
                new ColdSwap(), Duration.ofSeconds(1));
    }

    private void assertReported(String what) {
        assertThat(this.member.outbox().take((rows) -> List.of())).singleElement()
            .isInstanceOfSatisfying(Effect.LogFailure.class, (report) -> assertThat(report.what()).isEqualTo(what));
    }

    static Stream<DistributionStrategy> strategiesThatReturnNull() {
        return Stream.of((specs, members, copies) -> null,
                (specs, members, copies) -> Collections.singletonMap(CHILD.key(), null),
                (specs, members, copies) -> Map.of(CHILD.key(), Arrays.asList((Member) null)));
    }

    @ParameterizedTest
    @MethodSource("strategiesThatReturnNull")
    void nullOwnersAreReportedAsAFailure(DistributionStrategy strategy) {
        Map<ChildKey, List<Member>> owners = calls(strategy).owners(List.of(CHILD));
        assertThat(owners).isNull();
        assertReported("the distribution strategy failed");
    }

    @Test
    void nullRecipientFallsBackToAllMembers() {
        List<Member> others = List.of(CoordinatorHarness.A, CoordinatorHarness.B);
        SynchronizationCalls calls = new SynchronizationCalls(new NullRecipient(),
                new StrategyGuard("synchronization", this.member.outbox()), Duration.ofSeconds(1));
        assertThat(calls.recipients(others, 1)).isEqualTo(others);
        assertReported("the synchronization strategy failed");
    }

    private static final class NullRecipient implements SynchronizationStrategy {

        @Override
        public List<Member> recipients(List<Member> others, long seed) {
            return Arrays.asList(others.getFirst(), null);
        }

        @Override
        public Duration syncInterval() {
            return Duration.ofSeconds(1);
        }

    }

}
