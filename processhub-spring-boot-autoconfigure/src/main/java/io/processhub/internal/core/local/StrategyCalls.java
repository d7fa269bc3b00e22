package io.processhub.internal.core.local;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.DistributionContext;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.MigrationStrategy;
import io.processhub.Role;
import io.processhub.internal.core.distribution.CachingContext;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.loop.StrategyGuard;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.registry.Scoreboard;
import io.processhub.internal.core.settings.EffectiveSettings;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's access to the distribution, redundancy and migration strategies. Each
 * call goes through a {@link StrategyGuard}, and invalid results are corrected. If a
 * strategy fails, durations fall back to the retry delay unless noted otherwise.
 */
public final class StrategyCalls {

    private final LocalMember member;

    private final RegistryView view;

    private final Scoreboard scoreboard;

    private final EffectiveSettings settings;

    private final MigrationStrategy migration;

    private final Duration retryDelay;

    private final StrategyCache cache;

    private final StrategyGuard distributionGuard;

    private final StrategyGuard redundancyGuard;

    private final StrategyGuard migrationGuard;

    public StrategyCalls(LocalMember member, RegistryView view, Scoreboard scoreboard, EffectiveSettings settings,
            MigrationStrategy migration, Duration retryDelay) {
        this.member = member;
        this.view = view;
        this.scoreboard = scoreboard;
        this.settings = settings;
        this.migration = migration;
        this.retryDelay = retryDelay;
        this.cache = new StrategyCache(member, view);
        this.distributionGuard = new StrategyGuard("distribution", member.outbox());
        this.redundancyGuard = new StrategyGuard("redundancy", member.outbox());
        this.migrationGuard = new StrategyGuard("migration", member.outbox());
    }

    /** Return the number of replicas of a child. */
    public int copies(ChildSpec spec) {
        return this.redundancyGuard.invoke(() -> this.settings.copies(spec, copies()), 1);
    }

    /** Return the hub's number of replicas, or 1 if the strategy fails. */
    private int copies() {
        int members = this.member.membership().members().size();
        return Math.max(1,
                this.redundancyGuard.invoke(() -> this.settings.strategies().redundancy().copies(members), 1));
    }

    public Role role(int owner) {
        return this.redundancyGuard.invoke(() -> this.settings.strategies().redundancy().role(owner), Role.ACTIVE);
    }

    /** Return whether at most one replica may be active; true if the strategy fails. */
    public boolean hasOneActive(ChildKey key) {
        return ChildTraits.of(key).neverOverlaps()
                || this.redundancyGuard.invoke(() -> this.settings.strategies().redundancy().hasOneActive(), true);
    }

    /**
     * Return the owners of the children, without duplicates or ineligible members.
     * Returns {@code null} if the strategy fails, which differs from a child having no
     * owner.
     */
    public @Nullable Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs) {
        return ownersAmong(this.member.membership().up(), specs);
    }

    /** Return whether the strategy would place a child on a member if it had no other. */
    public boolean allows(Member candidate, ChildSpec spec) {
        Map<ChildKey, List<Member>> owners = ownersAmong(List.of(candidate), List.of(spec));
        return owners != null && !owners.getOrDefault(spec.key(), List.of()).isEmpty();
    }

    private @Nullable Map<ChildKey, List<Member>> ownersAmong(List<Member> members, Collection<ChildSpec> specs) {
        DistributionContext context = placements(members);
        return this.distributionGuard
            .invoke(() -> known(this.settings.distribution().owners(specs, context), specs, context));
    }

    /** Return the owners that the children would have among the other proven members. */
    public @Nullable Map<ChildKey, List<Member>> ownersBesideThis(Collection<ChildSpec> specs) {
        MemberId self = this.member.self();
        return ownersAmong(this.member.membership()
            .up()
            .stream()
            .filter((other) -> other.isUp() && !other.id().equals(self))
            .toList(), specs);
    }

    /** Return the error for a child that has no owner. */
    public ChildError noOwner(ChildKey key) {
        return new ChildError.Refused(key,
                this.member.membership().up().isEmpty() ? "no member currently accepts children; retry when one is up"
                        : "the distribution strategy selected no member for it");
    }

    /**
     * Return the error for a child whose owner is unknown because the strategy failed.
     */
    public static ChildError unknownOwner(ChildKey key) {
        return new ChildError.Refused(key, "the distribution strategy failed, so the child has no owner; see the log");
    }

    private DistributionContext placements(List<Member> members) {
        return new Placements(members, copies(), this.view, this.scoreboard, this.cache);
    }

    /**
     * Return whether a member that receives a start request should run the child itself
     * if it can, without checking that it is the owner.
     */
    public boolean trustsCaller() {
        return this.distributionGuard.invoke(() -> this.settings.distribution().trustsCaller(), false);
    }

    /** Return whether ownership depends on the load of the members. */
    public boolean usesLoad() {
        return this.distributionGuard.invoke(() -> this.settings.distribution().loadSampling() != null, false);
    }

    /** Return the children to reject and the reasons; none if the strategy fails. */
    public Map<ChildKey, String> refusals(Collection<ChildSpec> specs) {
        DistributionContext context = placements(this.member.membership().up());
        return this.distributionGuard.invoke(() -> this.settings.distribution().refusals(specs, context), Map.of());
    }

    private Map<ChildKey, List<Member>> known(Map<ChildKey, List<Member>> owners, Collection<ChildSpec> specs,
            DistributionContext context) {
        Map<MemberId, Member> byId = new HashMap<>();
        context.members().forEach((member) -> byId.put(member.id(), member));
        Map<ChildKey, List<Member>> known = LinkedHashMap.newLinkedHashMap(owners.size());
        specs.forEach((spec) -> known.put(spec.key(),
                known(owners.getOrDefault(spec.key(), List.of()), byId, this.settings.copies(spec, context.copies()))));
        return known;
    }

    private static List<Member> known(List<Member> named, Map<MemberId, Member> byId, int copies) {
        if (named.size() == 1 && byId.get(named.getFirst().id()) == named.getFirst()) {
            return named;
        }
        List<Member> known = new ArrayList<>(copies);
        for (Member member : named) {
            Member here = byId.get(member.id());
            if (here != null && !known.contains(here) && known.size() < copies) {
                known.add(here);
            }
        }
        return known;
    }

    /** Return how many children may begin to move; none if the strategy fails. */
    public int admit(int moving, int waiting, boolean leaving) {
        if (waiting == 0) {
            return 0;
        }
        int admitted = this.migrationGuard.invoke(
                () -> leaving ? this.migration.admitLeaving(moving, waiting) : this.migration.admit(moving, waiting),
                0);
        return Math.clamp(admitted, 0, waiting);
    }

    /** Return whether children move by hot swap; false if the strategy fails. */
    boolean isHot() {
        return this.migrationGuard.invoke(this.migration::isHot, false);
    }

    /** Return whether a hot swap hands over the child's state. */
    boolean handsOver() {
        return this.migrationGuard.invoke(this.migration::handsOver, false);
    }

    /** Return how long the old instance of a child may run beside the new one. */
    public Duration retention() {
        return this.migrationGuard.time(this.migration::retention, this.retryDelay);
    }

    /** Return how long the new owner may take to create the child's bean. */
    public Duration migrationTimeout() {
        return this.migrationGuard.time(this.migration::timeout, this.retryDelay);
    }

    /** Return the delay before a failed move is retried. */
    public Duration moveRetryInterval() {
        return this.migrationGuard.time(this.migration::retryInterval, this.retryDelay);
    }

    /** Return how long a child may defer its move; zero if the strategy fails. */
    public Duration maxDeferTime() {
        return this.migrationGuard.invoke(this.migration::maxDeferTime, Duration.ZERO);
    }

    /** The current placement of children, as exposed to the distribution strategy. */
    private static final class Placements implements CachingContext {

        private final List<Member> members;

        private final int copies;

        private final RegistryView view;

        private final Scoreboard scoreboard;

        private final StrategyCache cache;

        Placements(List<Member> members, int copies, RegistryView view, Scoreboard scoreboard, StrategyCache cache) {
            this.members = members;
            this.copies = copies;
            this.view = view;
            this.scoreboard = scoreboard;
            this.cache = cache;
        }

        @Override
        public List<Member> members() {
            return this.members;
        }

        @Override
        public int copies() {
            return this.copies;
        }

        @Override
        public Object cached(Object key, Supplier<Object> computation) {
            return this.cache.get(key, computation);
        }

        @Override
        public List<MemberId> holders(ChildKey key) {
            ChildRecord row = this.view.get(key);
            return (row == null || row.isRemoved()) ? List.of()
                    : row.claims().stream().sorted(Comparator.comparing(Claim::role)).map(Claim::member).toList();
        }

        @Override
        public Collection<ChildSpec> children() {
            List<ChildSpec> children = new ArrayList<>(this.view.size());
            this.view.forEach((row) -> {
                if (!row.isRemoved()) {
                    children.add(row.spec());
                }
            });
            return children;
        }

        @Override
        public double load(MemberId member) {
            return this.scoreboard.load(member);
        }

    }

}
