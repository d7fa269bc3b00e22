package io.processhub.internal.core.probation;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.local.StrategyCalls;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.move.MoveRequests;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.restart.WorkStatus;

/**
 * Offers children to an unproven member, and moves those that it requests. It keeps no
 * state, because the borrower repeats its request (see {@link Probation}).
 */
public final class Lender {

    /** How many children of each type are offered, so that the borrower has a choice. */
    private static final int OFFERS = 12;

    private final LocalMember member;

    private final LocalChildren children;

    private final StrategyCalls strategies;

    private final MoveRequests moves;

    public Lender(LocalMember member, LocalChildren children, StrategyCalls strategies, MoveRequests moves) {
        this.member = member;
        this.children = children;
        this.strategies = strategies;
        this.moves = moves;
    }

    public void receive(Message.LoanRequest request) {
        Member borrower = this.member.membership().findUp(request.borrower());
        if (borrower == null || !borrower.isUnproven()) {
            return;
        }
        this.moves.lend(borrower.id(), request.wanted());
        Map<WorkStatus, List<LocalChild>> byStatus = this.children.all()
            .filter((child) -> isLendable(child, borrower))
            .collect(Collectors.groupingBy((child) -> status(child, borrower), TreeMap::new, Collectors.toList()));
        Map<String, Map<ChildKey, WorkStatus>> offers = new TreeMap<>();
        byStatus.forEach((status, group) -> group.forEach((child) -> {
            Map<ChildKey, WorkStatus> ofType = offers.computeIfAbsent(child.spec().type(), (_) -> new TreeMap<>());
            if (request.watched().contains(child.key())
                    || (ofType.size() < OFFERS && this.strategies.allows(borrower, child.spec()))) {
                ofType.put(child.key(), status);
            }
        }));
        this.member.send(borrower.node(), new Message.LoanOffer(this.member.self(), offers));
    }

    private WorkStatus status(LocalChild child, Member borrower) {
        boolean onLoan = !child.run().isStuck() && this.moves.isPromisedToOther(child.key(), borrower.id());
        return onLoan ? WorkStatus.ON_LOAN : child.status(this.member.now());
    }

    /**
     * Return whether a child is suitable for a trial. Entities and schedules show nothing
     * without calls, and a temporary child must not start again after a failure. What an
     * unproven member runs besides its loans, no proven member can take back.
     */
    private boolean isLendable(LocalChild child, Member borrower) {
        return child.role() == Role.ACTIVE && !ChildTraits.of(child.key()).neverOverlaps()
                && child.condition().policy().mode() != RestartPolicy.Mode.TEMPORARY && borrower.canRun(child.spec())
                && (!this.member.membership().self().isUnproven() || this.moves.borrowed().contains(child.key()));
    }

}
