package io.processhub.internal.member.view;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.processhub.DistributionStrategy;
import io.processhub.LoadSampling;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.MigrationStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.Role;
import io.processhub.internal.core.loop.StrategyGuard;
import io.processhub.internal.core.placement.DelegatingDistribution;
import io.processhub.internal.core.settings.EffectiveSettings;
import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The distribution and redundancy strategies in effect, for callers outside the
 * coordinator. If a method has a safe fallback, a failure is logged and the fallback is
 * returned, so that children and the hub can still start. Methods that compute owners
 * propagate failures to the caller.
 */
public final class GuardedStrategies implements DelegatingDistribution, RedundancyStrategy {

    private static final Logger log = EscapingLogger.of(GuardedStrategies.class);

    private static final StrategyGuard SHARES = guard("distribution", "the shares of the members are unknown");

    private static final StrategyGuard LOAD = guard("distribution", "the load of this member is unknown");

    private static final StrategyGuard ROLES = guard("redundancy", "assuming one active replica and no role callbacks");

    private static final StrategyGuard MOVES = guard("migration", "a drain does not wait for running work");

    private final EffectiveSettings settings;

    public GuardedStrategies(EffectiveSettings settings) {
        this.settings = settings;
    }

    public static Duration maxDeferTime(MigrationStrategy migration) {
        return MOVES.invoke(migration::maxDeferTime, Duration.ZERO);
    }

    private static StrategyGuard guard(String kind, String consequence) {
        return new StrategyGuard(kind,
                (report) -> log.error("The {} strategy failed; {}", kind, consequence, report.failure()));
    }

    @Override
    public DistributionStrategy strategy() {
        return this.settings.distribution();
    }

    @Override
    public Map<MemberId, Double> shares(List<Member> members) {
        return SHARES.invoke(() -> strategy().shares(members), Map.of());
    }

    @Override
    public @Nullable LoadSampling loadSampling() {
        return LOAD.invoke(() -> Optional.ofNullable(strategy().loadSampling()), Optional.<LoadSampling>empty())
            .orElse(null);
    }

    @Override
    public int copies(int members) {
        return redundancy().copies(members);
    }

    @Override
    public Role role(int owner) {
        return redundancy().role(owner);
    }

    @Override
    public boolean hasOneActive() {
        return ROLES.invoke(() -> redundancy().hasOneActive(), true);
    }

    @Override
    public boolean signals(Role role) {
        return ROLES.invoke(() -> this.settings.signals(role), false);
    }

    private RedundancyStrategy redundancy() {
        return this.settings.strategies().redundancy();
    }

}
