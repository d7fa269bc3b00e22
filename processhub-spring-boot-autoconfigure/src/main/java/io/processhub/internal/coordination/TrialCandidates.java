package io.processhub.internal.coordination;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.Succession;
import io.processhub.internal.coordination.TypeTrials.Candidate;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.registry.RegistryView;
import io.processhub.internal.restart.WorkStatus;
import org.jspecify.annotations.Nullable;

/**
 * Finds the children that an unproven member can borrow, and that a proven member can
 * take back. These are the ones on offer, and those that are on loan or being taken over.
 */
final class TrialCandidates {

    private final LocalMember member;

    private final RegistryView view;

    private final StrategyCalls strategies;

    private final Lender lender;

    private final Map<MemberId, Message.LoanOffer> offers = new HashMap<>();

    TrialCandidates(LocalMember member, RegistryView view, StrategyCalls strategies, Lender lender) {
        this.member = member;
        this.view = view;
        this.strategies = strategies;
        this.lender = lender;
    }

    void receive(Message.LoanOffer offer) {
        this.offers.merge(offer.lender(), offer,
                (known, latest) -> (known.requestedAt() > latest.requestedAt()) ? known : latest);
    }

    /** Return the time of the last request that all other members have answered. */
    Instant answeredAt() {
        this.offers.keySet().removeIf((id) -> !this.member.membership().isPresent(id));
        return this.member.membership()
            .others()
            .stream()
            .map((other) -> this.offers.get(other.id()))
            .map((offer) -> Instant.ofEpochMilli((offer != null) ? offer.requestedAt() : 0))
            .min(Instant::compareTo)
            .orElse(this.member.now());
    }

    /**
     * Return the candidates of each type that has lendable children, or {@code null} if
     * the distribution strategy has failed.
     * @param watched the children that must not be omitted
     */
    @Nullable Map<String, List<Candidate>> find(Set<ChildKey> watched) {
        Map<MemberId, Member> members = new HashMap<>();
        this.member.membership().members().forEach((present) -> members.put(present.id(), present));
        Map<String, List<Candidate>> found = new TreeMap<>();
        Map<String, Integer> unoffered = new HashMap<>();
        List<ChildRecord> rows = new ArrayList<>();
        this.view.forEach((row) -> {
            if (this.lender.isLendable(row, self())) {
                found.computeIfAbsent(row.spec().type(), (_) -> new ArrayList<>());
                Member holder = row.active().map((claim) -> members.get(claim.member())).orElse(null);
                if ((holder != null && !holder.isUnproven()) ? offeredStatus(row) != null : watched.contains(row.key())
                        || unoffered.merge(row.spec().type(), 1, Integer::sum) <= Lender.OFFERS) {
                    rows.add(row);
                }
            }
        });
        List<ChildSpec> specs = rows.stream().map(ChildRecord::spec).toList();
        Map<ChildKey, List<Member>> owners = this.strategies.owners(specs);
        Map<ChildKey, List<Member>> allowed = this.strategies.ownersAmong(List.of(self()), specs);
        Map<ChildKey, List<Member>> future = this.strategies.ownersAmong(membersOnceProven(), specs);
        if (owners == null || allowed == null || future == null) {
            return null;
        }
        for (ChildRecord row : rows) {
            if (owners.getOrDefault(row.key(), List.of()).stream().anyMatch(Member::isUp)
                    && !allowed.getOrDefault(row.key(), List.of()).isEmpty()) {
                Member holder = row.active().map((claim) -> members.get(claim.member())).orElse(null);
                boolean owned = ClaimDecisions.ownerIndex(future.getOrDefault(row.key(), List.of()), self().id()) == 0;
                Objects.requireNonNull(found.get(row.spec().type())).add(candidate(row, holder, owned));
            }
        }
        return found;
    }

    private Candidate candidate(ChildRecord row, @Nullable Member holder, boolean owned) {
        WorkStatus offered = offeredStatus(row);
        if (holder != null && !holder.isUnproven() && offered != null) {
            // The children of an outdated member have to move anyway.
            boolean outdated = holder.application().isOutdatedBy(self().application());
            return new Candidate(row.key(), offered, null, owned ? 0 : outdated ? 1 : 2);
        }
        MemberId borrower = (holder != null) ? holder.id() : null;
        boolean stranded = borrower != null && !borrower.equals(self().id())
                && row.active().orElseThrow().state() == Claim.State.STUCK;
        return new Candidate(row.key(), stranded ? WorkStatus.IMMOVABLE : WorkStatus.STARTING, borrower, 0);
    }

    private @Nullable WorkStatus offeredStatus(ChildRecord row) {
        return row.active()
            .map((claim) -> this.offers.get(claim.member()))
            .map((offer) -> offer.children().get(row.key()))
            .orElse(null);
    }

    private List<Member> membersOnceProven() {
        Member proven = self().withStatus(Member.Status.UP)
            .withPlace(Succession.firstPlaceOf(self(), this.member.membership().members()));
        return Succession.taking(Stream.concat(this.member.membership().others().stream(), Stream.of(proven)).toList());
    }

    private Member self() {
        return this.member.membership().self();
    }

}
