package io.processhub.internal.coordination;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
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
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.OwnerStrategies;
import io.processhub.internal.protocol.StrategyGuard;
import io.processhub.internal.registry.RegistryView;
import io.processhub.internal.registry.Scoreboard;
import org.jspecify.annotations.Nullable;

/**
 * Asks the strategies, which may be the application's own: one that throws, or answers
 * nonsense, is reported and harms nothing but the operation that needs its answer.
 */
final class StrategyCalls {

    private final LocalMember member;

    private final RegistryView view;

    private final Scoreboard scoreboard;

    private final Supplier<OwnerStrategies> owners;

    private final MigrationStrategy migration;

    private final Duration retryDelay;

    StrategyCalls(LocalMember member, RegistryView view, Scoreboard scoreboard, Supplier<OwnerStrategies> owners,
            MigrationStrategy migration, Duration retryDelay) {
        this.member = member;
        this.view = view;
        this.scoreboard = scoreboard;
        this.owners = owners;
        this.migration = migration;
        this.retryDelay = retryDelay;
    }

    /** Replicas of each child, 1 if the strategy does not know. */
    int copies() {
        int members = this.member.directory().members().size();
        Integer copies = ask("redundancy", () -> this.owners.get().redundancy().copies(members));
        return (copies == null) ? 1 : Math.max(1, copies);
    }

    Role role(int owner) {
        Role role = ask("redundancy", () -> this.owners.get().redundancy().role(owner));
        return (role == null) ? Role.ACTIVE : role;
    }

    /** Whether at most one replica may be active; so if the strategy does not know. */
    boolean hasOneActive() {
        Boolean one = ask("redundancy", () -> this.owners.get().redundancy().hasOneActive());
        return one == null || one;
    }

    /**
     * Owners of children: of those who may own some, each once; null if the strategy
     * fails, which is not the same as that there are none.
     */
    @Nullable Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs) {
        return owners(specs, placements(this.member.directory().up()));
    }

    /** The same if this member took none. */
    @Nullable Map<ChildKey, List<Member>> ownersBesideThis(Collection<ChildSpec> specs) {
        MemberId self = this.member.self();
        return owners(specs,
                placements(this.member.directory().up().stream().filter((other) -> !other.id().equals(self)).toList()));
    }

    /** What is answered for a child that has no owner. */
    ChildError noOwner(ChildKey key) {
        return new ChildError.Refused(key,
                this.member.directory().up().isEmpty()
                        ? "no member takes children at the moment; try again when one is up"
                        : "the distribution strategy names no member for it");
    }

    /** The same if the strategy has failed. */
    static ChildError unknownOwner(ChildKey key) {
        return new ChildError.Refused(key, "the distribution strategy failed, so it has no owner; see the log");
    }

    private DistributionContext placements(List<Member> members) {
        return new Placements(members, copies(), this.view, this.scoreboard);
    }

    private @Nullable Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, DistributionContext context) {
        return ask("distribution", () -> known(this.owners.get().distribution().owners(specs, context),
                context.members(), context.copies()));
    }

    /** Whether this member starts what it is asked to start, if it can. */
    boolean trustsCaller() {
        return Boolean.TRUE.equals(ask("distribution", () -> this.owners.get().distribution().trustsCaller()));
    }

    /** Whether owners depend on how busy members are. */
    boolean heedsLoad() {
        return Boolean.TRUE.equals(ask("distribution", () -> this.owners.get().distribution().loadSampling() != null));
    }

    /** Children that must not be started, and why; none if the strategy fails. */
    Map<ChildKey, String> refusals(Collection<ChildSpec> specs) {
        DistributionContext context = placements(this.member.directory().up());
        Map<ChildKey, String> refusals = ask("distribution",
                () -> this.owners.get().distribution().refusals(specs, context));
        return (refusals == null) ? Map.of() : refusals;
    }

    private static Map<ChildKey, List<Member>> known(Map<ChildKey, List<Member>> owners, List<Member> members,
            int copies) {
        Map<MemberId, Member> byId = new HashMap<>();
        members.forEach((member) -> byId.put(member.id(), member));
        Map<ChildKey, List<Member>> known = LinkedHashMap.newLinkedHashMap(owners.size());
        owners.forEach((key, named) -> known.put(key, known(named, byId, copies)));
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

    /** How many children may begin to move, none if the strategy does not know. */
    int admit(int moving, int waiting, boolean leaving) {
        if (waiting == 0) {
            return 0;
        }
        Integer admitted = ask("migration",
                () -> leaving ? this.migration.admitLeaving(moving, waiting) : this.migration.admit(moving, waiting));
        return (admitted == null) ? 0 : Math.clamp(admitted, 0, waiting);
    }

    /** Whether children move hot, cold if the strategy does not know. */
    boolean isHot() {
        return Boolean.TRUE.equals(ask("migration", this.migration::isHot));
    }

    /** Whether children that move hot hand their state over. */
    boolean handsOver() {
        return Boolean.TRUE.equals(ask("migration", this.migration::handsOver));
    }

    /** Longest time a child goes on beside its successor. */
    Duration retention() {
        return time("migration", this.migration::retention);
    }

    /** How long the new owner of a child may take to build its bean. */
    Duration migrationTimeout() {
        return time("migration", this.migration::timeout);
    }

    /** Time between two attempts to move a child that could not move. */
    Duration moveRetryInterval() {
        return time("migration", this.migration::retryInterval);
    }

    /** How long a child may ask for time, not at all if the strategy does not know. */
    Duration maxDeferTime() {
        Duration time = ask("migration", this.migration::maxDeferTime);
        return (time == null) ? Duration.ZERO : time;
    }

    /** A time above 0, that between two retries if the strategy does not know. */
    private Duration time(String kind, Supplier<Duration> question) {
        return new StrategyGuard(kind, this.member.outbox()).time(question, this.retryDelay);
    }

    private <T> @Nullable T ask(String kind, Supplier<T> question) {
        return new StrategyGuard(kind, this.member.outbox()).ask(question);
    }

    /** What a strategy may know of who holds what. */
    private record Placements(List<Member> members, int copies, RegistryView view,
            Scoreboard scoreboard) implements DistributionContext {

        @Override
        public List<MemberId> holders(ChildKey key) {
            ChildRecord row = this.view.row(key);
            return (row == null || row.isRemoved()) ? List.of() : row.claims().stream().map(Claim::member).toList();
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
