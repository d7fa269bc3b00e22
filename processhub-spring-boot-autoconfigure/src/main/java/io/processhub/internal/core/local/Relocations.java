package io.processhub.internal.core.local;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a child away from the member from which its restart policy has relocated it. The
 * new member keeps the child pinned through membership changes. If the child still
 * reaches the former member, for example in a drain or a takeover, that member passes it
 * on without starting it. Owners are computed as usual, so members need not agree on any
 * of this.
 */
public final class Relocations {

    private final LocalMember member;

    private final LocalChildren children;

    private final RegistryView view;

    /** The start IDs of the children that were relocated from this member. */
    private final Map<ChildKey, Long> departed = new LinkedHashMap<>();

    /** The children that were relocated to this member, and where they came from. */
    private final Map<ChildKey, MemberId> arrived = new LinkedHashMap<>();

    public Relocations(LocalMember member, LocalChildren children, RegistryView view) {
        this.member = member;
        this.children = children;
        this.view = view;
    }

    public void recordDeparture(ChildRecord row) {
        this.arrived.remove(row.key());
        this.departed.put(row.key(), row.startId());
    }

    public void cancelDeparture(ChildKey key) {
        this.departed.remove(key);
    }

    public boolean hasFailedHere(ChildRecord row) {
        Long startId = this.departed.get(row.key());
        return startId != null && startId == row.startId();
    }

    /** Record a move to this member, which gives the child another attempt here. */
    public void recordArrival(Message.PinChild pin) {
        remove(pin.key());
        MemberId awayFrom = pin.awayFrom();
        if (awayFrom != null) {
            this.arrived.put(pin.key(), awayFrom);
        }
    }

    /** A child that is parked on another member has no reason to avoid this one. */
    public void recordChanged(ChildKey key, @Nullable ChildRecord row) {
        if (row == null || row.isRemoved()) {
            remove(key);
        }
        else if (this.departed.containsKey(key) && row.claims()
            .stream()
            .anyMatch((claim) -> claim.state() == Claim.State.FAILED && !claim.member().equals(this.member.self()))) {
            cancelDeparture(key);
        }
    }

    private void remove(ChildKey key) {
        this.departed.remove(key);
        this.arrived.remove(key);
    }

    public void clear() {
        this.departed.clear();
        this.arrived.clear();
    }

    /** Handle a membership change, and return the children that remain pinned here. */
    public Set<ChildKey> membersChanged() {
        this.departed.keySet().removeIf((key) -> this.view.find(key).isEmpty());
        this.arrived.entrySet().removeIf((entry) -> mayMoveAgain(entry.getKey(), entry.getValue()));
        return this.arrived.keySet();
    }

    private boolean mayMoveAgain(ChildKey key, MemberId awayFrom) {
        LocalChild child = this.children.get(key);
        return this.member.membership().staying().stream().noneMatch((other) -> other.id().equals(awayFrom))
                || child != null && (child.phase() == ChildPhase.PARKED
                        || !this.member.membership().self().canRun(child.spec()));
    }

}
