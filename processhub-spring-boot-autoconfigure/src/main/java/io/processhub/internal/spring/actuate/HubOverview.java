package io.processhub.internal.spring.actuate;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.Quorum;
import io.processhub.internal.Hub;
import io.processhub.internal.core.status.BlockedCode;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.member.request.StatusOverlayRegistry;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;

/**
 * The endpoint's summary of a hub.
 *
 * @param alive whether the hub is running on this member
 * @param localMember the boot ID of this member
 * @param members the number of visible members
 * @param children the number of children on all members
 * @param states the number of children in each {@linkplain ChildStates state}
 * @param blocked the calls and callbacks on this member that have been blocked the
 * longest
 * @param unresponsive the visible members that are silent
 */
public record HubOverview(String id, boolean alive, String localMember, int members, int children,
        Map<String, Integer> states, Quorum quorum, Map<String, String> strategies, String expectedFailover,
        List<BlockedCode> blocked, List<String> unresponsive) {

    private static final int MAX_STACKS = 10;

    public static HubOverview of(OperatedHub operated) {
        LocalHub hub = operated.hub();
        return new HubOverview(operated.id(), hub.isAlive(), hub.localMember().id().value(), hub.members().size(),
                hub.registry().size(), states(hub), hub.quorum(), operated.config().strategies(),
                operated.config().expectedFailover(), operated.hub().monitor().blocked((_) -> true, MAX_STACKS),
                operated.silentMembers());
    }

    private static Map<String, Integer> states(LocalHub hub) {
        Map<String, Integer> states = new LinkedHashMap<>();
        ChildStates names = ChildStates.seenBy(hub);
        Query.states().forEach((state) -> states.put(state, 0));
        StatusOverlayRegistry.count(hub.registry(), (row, count) -> {
            if (!row.isRemoved()) {
                states.merge(names.of(row), count, Integer::sum);
            }
        });
        return states;
    }

    /** All hubs of this application. */
    public record All(List<HubOverview> hubs) implements OperationResponseBody {
    }

    /** The members of a hub, oldest first. */
    public record Members(List<MemberRow> members) {
    }

    /**
     * The distribution of children over the members.
     *
     * @param distribution the name of the distribution strategy
     */
    public record Ring(String distribution, List<Place> members) {
    }

    /**
     * A summary of one member.
     *
     * @param status see {@link MemberStatus}
     * @param self whether it is the local member
     * @param children the number of claims that it holds
     * @param load its load from 0 to 1, or {@code null} if the distribution strategy does
     * not measure load
     */
    public record MemberRow(String id, String name, String status, double weight, Map<String, String> labels,
            boolean self, int children, @Nullable Double load) {
    }

    /**
     * One member's share of the children.
     *
     * @param share the fraction of the children that should run on the member, or {@code
     * null} if the strategy does not report shares
     * @param children the number of children that the member has claimed
     */
    public record Place(String id, double weight, String status, @Nullable Double share, int children) {
    }

    public static Members members(LocalHub hub) {
        Map<MemberId, Integer> held = held(hub);
        Set<MemberId> silent = hub.inspector().silentMembers().keySet();
        MemberId self = hub.localMember().id();
        boolean measured = hub.ownership().distribution().loadSampling() != null;
        return new Members(hub.members()
            .stream()
            .map((member) -> new MemberRow(member.id().value(), member.name(),
                    MemberStatus.of(member, silent, hub.inspector()), member.weight(), member.labels(),
                    member.id().equals(self), held.getOrDefault(member.id(), 0),
                    measured ? hub.ownership().loads().applyAsDouble(member.id()) : null))
            .toList());
    }

    public static Ring ring(OperatedHub operated) {
        LocalHub hub = operated.hub();
        Map<MemberId, Integer> held = held(hub);
        Set<MemberId> silent = hub.inspector().silentMembers().keySet();
        Map<MemberId, Double> shares = hub.ownership().shares(hub.members());
        return new Ring(operated.config().distribution(),
                hub.members()
                    .stream()
                    .map((member) -> new Place(member.id().value(), member.weight(),
                            MemberStatus.of(member, silent, hub.inspector()), shares.get(member.id()),
                            held.getOrDefault(member.id(), 0)))
                    .toList());
    }

    private static Map<MemberId, Integer> held(Hub hub) {
        Map<MemberId, Integer> held = new HashMap<>();
        StatusOverlayRegistry.count(hub.registry(), (row, count) -> {
            for (Claim claim : row.claims()) {
                held.merge(claim.member(), (row.isRemoved() && claim.state() != Claim.State.STUCK) ? 0 : count,
                        Integer::sum);
            }
        });
        return held;
    }

}
