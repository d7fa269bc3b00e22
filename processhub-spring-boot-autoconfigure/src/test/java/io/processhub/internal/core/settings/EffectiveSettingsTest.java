package io.processhub.internal.core.settings;

import java.time.Instant;
import java.util.List;
import java.util.Map;

import io.processhub.ChildSpec;
import io.processhub.Member;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.membership.MembershipView;
import io.processhub.internal.core.placement.OwnerStrategies;
import io.processhub.internal.core.protocol.MemberProfile;
import io.processhub.internal.core.protocol.MovePause;
import io.processhub.internal.core.redundancy.Singularity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests member a, which joined after b and has different settings. */
@Tag("configuration")
@Tag("upgrades")
class EffectiveSettingsTest {

    private final LocalMember member = new LocalMember(A, 0);

    private final OwnerStrategies own = new OwnerStrategies(new ConsistentHashing(64), new Singularity());

    private final OwnerStrategies others = new OwnerStrategies(new ConsistentHashing(32), new Singularity());

    /**
     * Resolves only the strategy named {@code ring}, as a member can resolve only its own
     * beans.
     */
    private final EffectiveSettings effectiveSettings = new EffectiveSettings(this.member,
            new SharedSettings(Map.of("strategy", "ring", "nodes", "64"), (theirs) -> {
                if ("ring".equals(theirs.get("strategy"))) {
                    return this.others;
                }
                throw new IllegalArgumentException("there is no strategy " + theirs.get("strategy"));
            }), this.own);

    private List<String> meet(Member eldest, Map<String, String> settings) {
        MembershipView directory = this.member.membership();
        directory.nodes(new CoordinatorInput.NodesChanged(A.node(), List.of(eldest.node(), A.node())), Instant.EPOCH);
        directory.introduce(eldest, Instant.EPOCH);
        directory.profile(eldest.id(),
                new MemberProfile(settings, MovePause.NONE, Map.of(), List.of(), Map.of(), null));
        this.effectiveSettings.membersChanged();
        return this.member.outbox()
            .take((rows) -> List.of())
            .stream()
            .filter(Effect.LogWarning.class::isInstance)
            .map(Object::toString)
            .toList();
    }

    @Test
    void followsTheOldestMemberUntilItLeaves() {
        assertThat(meet(B, Map.of("strategy", "ring", "nodes", "32"))).singleElement()
            .asString()
            .contains("nodes is 64 here and 32 on " + B.name());
        assertThat(this.effectiveSettings.strategies()).isEqualTo(this.others);
        assertThat(meet(B.withStatus(Member.Status.DRAINING), Map.of("strategy", "ring", "nodes", "32"))).isEmpty();
        assertThat(this.effectiveSettings.strategies()).isEqualTo(this.own);
    }

    @Test
    void warnsAndUsesOwnSettingsIfTheOldestMembersStrategyIsUnknown() {
        assertThat(meet(B, Map.of("strategy", "bean of b", "nodes", "64"))).hasSize(2)
            .anySatisfy((warning) -> assertThat(warning).contains("uses its own settings",
                    "there is no strategy bean of b"));
        assertThat(this.effectiveSettings.strategies()).isEqualTo(this.own);
    }

    @Test
    void childHasItsOwnNumberOfReplicasUnlessItNeverOverlaps() {
        List<ChildSpec> specs = List.of(ChildSpec.of("own", "feed", null).replicas(3),
                ChildSpec.of("@schedule/job", "job", null),
                EntityRanges.spec("wallet", EntityRanges.allOf("wallet").getFirst()));
        assertThat(specs).map((spec) -> this.effectiveSettings.copies(spec, 2)).containsExactly(3, 1, 1);
    }

    @Test
    void memberThatPublishesNoSettingsIsAssumedToAgree() {
        assertThat(meet(B, Map.of())).isEmpty();
        assertThat(this.effectiveSettings.strategies()).isEqualTo(this.own);
        assertThat(this.effectiveSettings.differences()).isEmpty();
    }

    @Test
    void pauseIsLoggedOnce() {
        meet(B, Map.of());
        this.effectiveSettings.pauseMoves(true);
        assertThat(logged()).singleElement().asString().contains("Moves are paused");
        assertThat(this.effectiveSettings.mergePause(
                new MemberProfile(Map.of(), new MovePause(Long.MAX_VALUE, true), Map.of(), List.of(), Map.of(), null)))
            .isTrue();
        assertThat(this.effectiveSettings.areMovesPaused()).isTrue();
        assertThat(logged()).isEmpty();
    }

    /** Joining members also receive pauses that ended long ago. */
    @Test
    void endedPauseIsNotLogged() {
        assertThat(this.effectiveSettings
            .mergePause(new MemberProfile(Map.of(), new MovePause(5, false), Map.of(), List.of(), Map.of(), null)))
            .isTrue();
        assertThat(logged()).isEmpty();
        assertThat(this.effectiveSettings
            .mergePause(new MemberProfile(Map.of(), new MovePause(4, true), Map.of(), List.of(), Map.of(), null)))
            .isFalse();
        assertThat(this.effectiveSettings.areMovesPaused()).isFalse();
    }

    private List<String> logged() {
        return this.member.outbox().take((rows) -> List.of()).stream().map(Object::toString).toList();
    }

}
