package io.processhub.internal.registry;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.ProcessHubEvent;
import io.processhub.Role;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.RegistryCommand;
import org.jspecify.annotations.Nullable;

/**
 * Takes rows into this member's view, and tells the application what they change, as far
 * as someone wants to hear of it.
 *
 * @param member which member
 * @param view written here only
 * @param wanted kinds of events that someone wants to hear of
 * @param notes says in the log what has come here
 * @param lastActive of children without an active claim, the last row that had one
 */
record RegistryUpdates(LocalMember member, RegistryView view, Predicate<Class<? extends ProcessHubEvent>> wanted,
        MigrationLogger notes, Map<ChildKey, ChildRecord> lastActive) {

    /**
     * Takes a row into the view if it is newer, and has a look at its child; answers
     * whether it was newer.
     */
    boolean learn(ChildRecord row) {
        ChildRecord old = this.view.row(row.key());
        boolean newer = this.view.apply(row);
        if (newer) {
            this.member.work().soon(row.key());
            tell(old, row);
        }
        return newer;
    }

    /** Tells that claims are about to change, if someone wants to hear of it. */
    void announce(List<RegistryCommand> commands) {
        if (!this.wanted.test(ProcessHubEvent.ClaimsChanging.class)) {
            return;
        }
        List<ChildKey> keys = commands.stream()
            .filter((command) -> command instanceof RegistryCommand.Take || command instanceof RegistryCommand.Transfer
                    || command instanceof RegistryCommand.Promote)
            .map(RegistryCommand::key)
            .toList();
        if (!keys.isEmpty()) {
            this.member.tell(new ProcessHubEvent.ClaimsChanging(keys));
        }
    }

    private void tell(@Nullable ChildRecord old, ChildRecord row) {
        if (!row.isRemoved()) {
            if (this.wanted.test(ProcessHubEvent.RegistryInserted.class)) {
                this.member.tell(new ProcessHubEvent.RegistryInserted(row));
            }
        }
        else if (old != null && !old.isRemoved() && this.wanted.test(ProcessHubEvent.RegistryRemoved.class)) {
            this.member.tell(new ProcessHubEvent.RegistryRemoved(row.key()));
        }
        if (old != null) {
            tellMoves(origin(old, row), row);
        }
    }

    /**
     * The row that a child has moved from. The active claim may be freed before anybody
     * has the next, and the row in between does not say whose it was.
     */
    private ChildRecord origin(ChildRecord old, ChildRecord row) {
        if (row.active().isEmpty() && !row.isRemoved()) {
            if (old.active().isPresent()) {
                this.lastActive.put(row.key(), old);
            }
            return old;
        }
        ChildRecord last = this.lastActive.remove(row.key());
        return (last != null) ? last : old;
    }

    /**
     * A takeover is seen by the row, as the answer of the map that has carried it out may
     * be lost with the member that was to give it.
     */
    private void tellMoves(ChildRecord old, ChildRecord row) {
        boolean wanted = this.wanted.test(ProcessHubEvent.ChildMoved.class);
        boolean comes = isActiveHere(row) && !isActiveHere(old);
        if (!wanted && !comes) {
            return;
        }
        for (ProcessHubEvent.ChildMoved move : new RowChange(old, row, this.member.directory()).moves()) {
            if (comes && move.to().equals(this.member.self())) {
                this.notes.add(move);
            }
            if (comes && move.reason() == ProcessHubEvent.MoveReason.TAKEOVER && move.to().equals(this.member.self())) {
                this.member.tell(new ProcessHubEvent.ChildTakenOver(move.key(), move.epoch()));
            }
            if (wanted) {
                this.member.tell(move);
            }
        }
    }

    private boolean isActiveHere(ChildRecord row) {
        Claim claim = row.claimOf(this.member.self());
        return claim != null && claim.role() == Role.ACTIVE;
    }

}
