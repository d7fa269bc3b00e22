package io.processhub.internal.hub;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.DistributionStrategy;
import io.processhub.LoadSampling;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.protocol.EffectiveSettings;
import io.processhub.internal.runtime.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A distribution strategy, perhaps the application's own, as it is asked beside the hub's
 * loop: what nothing depends on is logged if it throws, and answered as by a strategy
 * that has nothing to say. Whoever asks for owners gets what it throws.
 */
record GuardedDistribution(EffectiveSettings agreement) implements DistributionStrategy {

    private static final Logger log = EscapingLogger.of(GuardedDistribution.class);

    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies) {
        return this.agreement.strategies().distribution().owners(specs, members, copies);
    }

    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, DistributionContext context) {
        return this.agreement.strategies().distribution().owners(specs, context);
    }

    @Override
    public Map<ChildKey, String> refusals(Collection<ChildSpec> specs, DistributionContext context) {
        return this.agreement.strategies().distribution().refusals(specs, context);
    }

    @Override
    public boolean trustsCaller() {
        return this.agreement.strategies().distribution().trustsCaller();
    }

    @Override
    public Map<MemberId, Double> shares(List<Member> members) {
        Map<MemberId, Double> shares = ask("the shares of members are not known", () -> Objects
            .requireNonNull(this.agreement.strategies().distribution().shares(members), "it answered null"));
        return (shares == null) ? Map.of() : shares;
    }

    @Override
    public @Nullable LoadSampling loadSampling() {
        return ask("this member does not tell how busy it is until its hub is started again",
                () -> this.agreement.strategies().distribution().loadSampling());
    }

    private static <T> @Nullable T ask(String consequence, Supplier<@Nullable T> question) {
        try {
            return question.get();
        }
        catch (RuntimeException | Error ex) {
            log.error("the distribution strategy failed; the hub goes on, {}", consequence, ex);
            return null;
        }
    }

}
