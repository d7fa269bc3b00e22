package io.processhub.internal.coordination;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.RestartPolicy;
import io.processhub.internal.protocol.ChildTraits;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.registry.RegistryView;
import io.processhub.internal.restart.WorkStatus;

/**
 * Offers children to an unproven member, and moves those that it requests. It keeps no
 * state, because the borrower repeats its request (see {@link Probation}).
 */
record Lender(LocalMember member, LocalChildren children, RegistryView view, MoveRequests moves,
        RestartPolicy defaultPolicy) {

    /** How many children of each type are offered, so that the borrower has a choice. */
    static final int OFFERS = 12;

    void receive(Message.LoanRequest request) {
        Member borrower = this.member.membership().findUp(request.borrower());
        if (borrower == null || !borrower.isUnproven()) {
            return;
        }
        this.moves.lend(borrower.id(), request.wanted());
        Map<ChildKey, WorkStatus> offered = new TreeMap<>();
        Map<String, Map<WorkStatus, List<ChildKey>>> byType = new HashMap<>();
        this.view.forEach((row) -> {
            if (row.active().map(Claim::member).filter(this.member.self()::equals).isPresent()
                    && isLendable(row, borrower)) {
                LocalChild child = this.children.get(row.key());
                if (child != null && !request.wanted().contains(row.key())) {
                    // A rejected move ends one loan. The next may succeed.
                    child.clearLoanRejection();
                }
                WorkStatus status = (child != null) ? child.status(this.member.now()) : WorkStatus.STARTING;
                if (request.watched().contains(row.key())) {
                    offered.put(row.key(), status);
                }
                else if (status.counts()) {
                    byType.computeIfAbsent(row.spec().type(), (_) -> new EnumMap<>(WorkStatus.class))
                        .computeIfAbsent(status, (_) -> new ArrayList<>())
                        .add(row.key());
                }
            }
        });
        byType.values()
            .forEach((byStatus) -> byStatus.entrySet()
                .stream()
                .flatMap((group) -> group.getValue().stream().map((key) -> Map.entry(key, group.getKey())))
                .limit(OFFERS)
                .forEach((offer) -> offered.put(offer.getKey(), offer.getValue())));
        this.member.send(borrower.node(), new Message.LoanOffer(this.member.self(), request.sentAt(), offered));
    }

    /**
     * Return whether a child is suitable for a trial. Entities and schedules show nothing
     * without calls, and a temporary child must not start again after a failure.
     */
    boolean isLendable(ChildRecord row, Member borrower) {
        RestartPolicy policy = Objects.requireNonNullElse(row.spec().restart(), this.defaultPolicy);
        return !row.isRemoved() && !row.isPaused() && !ChildTraits.of(row.key()).neverOverlaps()
                && policy.mode() != RestartPolicy.Mode.TEMPORARY && borrower.canRun(row.spec());
    }

}
