package io.processhub.internal.spring.actuate;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Placement;
import io.processhub.Role;
import io.processhub.internal.Succession;
import io.processhub.internal.core.metadata.Pauses;
import org.jspecify.annotations.Nullable;

/** Explains a child's current placement and what happens to it next. */
final class PlacementReport {

    private final OperatedHub hub;

    private final List<Member> members;

    private final Set<MemberId> silent;

    private @Nullable String failure;

    PlacementReport(OperatedHub hub) {
        this.hub = hub;
        this.members = hub.hub().members();
        this.silent = hub.hub().inspector().silentMembers().keySet();
    }

    /**
     * Return the child's owners in order of preference. If the distribution strategy
     * fails, return an empty list and let {@link #why} report the failure.
     */
    List<MemberId> owners(ChildRecord row) {
        if (row.isRemoved()) {
            return List.of();
        }
        try {
            return this.hub.hub()
                .ownership()
                .owners(List.of(row.spec()), this.members)
                .getOrDefault(row.key(), List.of())
                .stream()
                .map(Member::id)
                .toList();
        }
        catch (RuntimeException ex) {
            this.failure = ex.toString();
            return List.of();
        }
    }

    String why(ChildRecord row, List<MemberId> owners, SanitizedValues values) {
        List<MemberId> unknown = row.claims().stream().map(Claim::member).filter(this.silent::contains).toList();
        if (row.isRemoved() && !unknown.isEmpty()) {
            return "The child was stopped, but it is unknown whether it has ended, because " + names(unknown)
                    + " does not respond.";
        }
        if (row.isRemoved()) {
            return "The child was stopped but is still running on "
                    + names(row.claims().stream().map(Claim::member).toList())
                    + ". It is removed when it ends. The member's log shows its stack trace.";
        }
        if (row.claims().isEmpty() && Pauses.isDeclared(row.spec())) {
            return "The child is paused until its source returns it without a pause, or an update ends the pause."
                    + (Pauses.isRequested(row) ? " It was also paused on request, so it must be resumed as well." : "");
        }
        if (row.isPaused()) {
            return row.claims().isEmpty() ? "The child is paused and runs on no member until it is resumed."
                    : "The child is paused but has not ended on "
                            + names(row.claims().stream().map(Claim::member).toList())
                            + " yet. If this lasts, the member's log shows whether it is stuck or cannot save its state.";
        }
        List<String> sentences = new ArrayList<>();
        if (!this.hub.hub().quorum().held()) {
            sentences.add("This member has no quorum, so it runs no children and its view may be out of date.");
        }
        if (this.failure != null) {
            sentences.add("The distribution strategy " + strategy() + " failed (" + this.failure
                    + "). Children stay where they are until it returns a result.");
        }
        else if (owners.isEmpty()) {
            sentences.add(explainNoOwner(row));
        }
        boolean hasStandby = row.claims().stream().anyMatch((claim) -> claim.role() == Role.PASSIVE);
        row.claims()
            .forEach((claim) -> sentences.add(this.silent.contains(claim.member()) ? explainSilence(claim)
                    : explainPlacement(claim, owners, hasStandby)
                            + explainState(claim, values.error(claim.error(), row.spec()))));
        if (row.claims().isEmpty()) {
            sentences.add("No member holds the child" + (owners.isEmpty() ? "." : ". It is assigned to " + names(owners)
                    + " by " + strategy() + " and starts there as soon as it is claimed."));
        }
        return String.join(" ", sentences);
    }

    private String explainNoOwner(ChildRecord row) {
        if (this.members.stream().noneMatch(Member::isUp)) {
            return "No member currently accepts children.";
        }
        if (this.members.stream().noneMatch((member) -> member.isUp() && member.knows(row.spec().type()))) {
            return "No member that accepts children has the child type " + row.spec().type() + ".";
        }
        Placement placement = row.spec().placement();
        return "No member that accepts children is selected by " + strategy()
                + (placement.labels().isEmpty() ? "" : "; the child requires the labels " + placement.labels())
                + (placement.members().isEmpty() ? "" : "; the child is bound to " + placement.members()) + ".";
    }

    private static String explainSilence(Claim claim) {
        return ((claim.role() == Role.PASSIVE) ? "A standby is on " : "The child is on ") + claim.member()
                + ", which does not respond. Its state is unknown until that member responds or is removed from the cluster.";
    }

    private String explainPlacement(Claim claim, List<MemberId> owners, boolean hasStandby) {
        MemberId holder = claim.member();
        String here = ((claim.role() == Role.PASSIVE) ? "A standby is on " : "The child is on ") + holder;
        Member member = this.members.stream().filter((known) -> known.id().equals(holder)).findFirst().orElse(null);
        if (member == null) {
            return "The holder " + holder + " is not visible to this member; "
                    + (owners.isEmpty() ? "the child is waiting for an owner"
                            : names(owners) + " will take the child over once the holder is confirmed to be down");
        }
        boolean accepting = Succession.taking(this.members).stream().map(Member::id).anyMatch(holder::equals);
        if (claim.role() == Role.ACTIVE && hasStandby && accepting && !owners.isEmpty()
                && owners.indexOf(holder) != 0) {
            return here + " although " + strategy() + " prefers " + owners.getFirst()
                    + ". If the role has moved manually or after failures, it returns after a rebalance or a pause";
        }
        if (owners.contains(holder)) {
            return here + " because " + strategy() + " selects that member as its owner (members accepting children: "
                    + this.members.stream().filter(Member::isUp).count() + ")";
        }
        if (member.isUnproven()) {
            return here + " because that member has borrowed it to prove itself";
        }
        if (member.status() == Member.Status.CORDONED) {
            return here + " because that member is cordoned: it keeps its children and receives no new ones";
        }
        if (member.isUp() && !accepting) {
            return here
                    + " until that member leaves, because a member with a newer application version is replacing it";
        }
        return here + (owners.isEmpty() ? ""
                : " although " + strategy() + " assigns it to " + names(owners)
                        + ". Either it is about to move there, or it was moved away manually or after repeated failures"
                        + " and returns when members join or leave, or after a rebalance or a pause");
    }

    static String explainState(Claim claim, @Nullable String shownError) {
        if (claim.condition().isSuspect() && claim.state() != Claim.State.STUCK) {
            // The error states the cause and the remedy in complete sentences.
            return ". " + shownError;
        }
        String error = (shownError != null) ? ": " + shownError : "";
        return switch (claim.state()) {
            case RUNNING -> ".";
            case STARTING -> "; its bean is being created.";
            case RESTARTING -> "; it is waiting to be restarted" + error + ".";
            case FAILED -> "; it is parked because it failed too often" + error + ". Restart it to try again.";
            case STUCK -> "; it was stopped or has missed its heartbeats, but keeps its claim until it ends.";
        };
    }

    private String strategy() {
        return this.hub.config().distribution();
    }

    private static String names(List<MemberId> owners) {
        return owners.stream().map(MemberId::value).collect(Collectors.joining(", "));
    }

}
