package io.processhub.internal.core.registry;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.ProcessHubEvent;
import io.processhub.Role;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.RegistryCommand;
import org.jspecify.annotations.Nullable;

/**
 * Applies records to this member's view and publishes the resulting events.
 */
final class RegistryUpdates {

    private final LocalMember member;

    private final RegistryView view;

    private final Predicate<Class<? extends ProcessHubEvent>> wanted;

    private final MigrationLogger migrationLogger;

    /** For each child without an active claim, the last record that had one. */
    private final Map<ChildKey, ChildRecord> lastActive = new HashMap<>();

    private final StoppedStarts stoppedStarts;

    /**
     * Create an instance.
     * @param member the local member
     * @param view the local view
     * @param wanted tests whether an event type has a subscriber
     * @param migrationLogger logs the children that move to this member
     * @param stoppedStarts remembers the stops that the view no longer shows
     */
    RegistryUpdates(LocalMember member, RegistryView view, Predicate<Class<? extends ProcessHubEvent>> wanted,
            MigrationLogger migrationLogger, StoppedStarts stoppedStarts) {
        this.member = member;
        this.view = view;
        this.wanted = wanted;
        this.migrationLogger = migrationLogger;
        this.stoppedStarts = stoppedStarts;
    }

    RegistryView view() {
        return this.view;
    }

    MigrationLogger migrationLogger() {
        return this.migrationLogger;
    }

    StoppedStarts stoppedStarts() {
        return this.stoppedStarts;
    }

    /**
     * Store a record in this member's copy of the registry if it is newer than the stored
     * one, and queue its child for reconciliation.
     * @return whether the record was stored
     */
    boolean apply(ChildRecord row) {
        ChildRecord old = this.view.get(row.key());
        boolean newer = this.view.apply(row);
        if (newer) {
            this.member.work().soon(row.key());
            if (old != null) {
                this.stoppedStarts.replaced(old, row);
            }
            publishEvents(old, row);
        }
        return newer;
    }

    /** Publish that claims are about to change, if that event has a subscriber. */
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
            this.member.publishEvent(new ProcessHubEvent.ClaimsChanging(keys));
        }
    }

    private void publishEvents(@Nullable ChildRecord old, ChildRecord row) {
        if (!row.isRemoved()) {
            if (this.wanted.test(ProcessHubEvent.RegistryInserted.class)) {
                this.member.publishEvent(new ProcessHubEvent.RegistryInserted(row));
            }
        }
        else if (old != null && !old.isRemoved() && this.wanted.test(ProcessHubEvent.RegistryRemoved.class)) {
            this.member.publishEvent(new ProcessHubEvent.RegistryRemoved(row.key()));
        }
        if (old != null) {
            publishMoves(origin(old, row), row);
        }
    }

    /**
     * Return the version of the record that shows where a child has moved from. This is
     * not always the preceding version: if the claim was freed before the next member
     * took it, that version names no member.
     */
    private ChildRecord origin(ChildRecord old, ChildRecord row) {
        if (row.isPaused()) {
            // A child that is resumed on another member has not moved.
            this.lastActive.remove(row.key());
            return old;
        }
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
     * Publish the moves between two versions of a record. Takeovers are also detected
     * this way rather than from the map's response, which is lost if the responding
     * member dies.
     */
    private void publishMoves(ChildRecord old, ChildRecord row) {
        boolean wanted = this.wanted.test(ProcessHubEvent.ChildMoved.class);
        boolean comes = isActiveHere(row) && !isActiveHere(old);
        if (!wanted && !comes) {
            return;
        }
        for (ProcessHubEvent.ChildMoved move : new RecordChange(old, row, this.member.membership()).moves()) {
            if (comes && move.to().equals(this.member.self())) {
                this.migrationLogger.add(move);
            }
            if (comes && move.reason() == ProcessHubEvent.MoveReason.TAKEOVER && move.to().equals(this.member.self())) {
                this.member.publishEvent(new ProcessHubEvent.ChildTakenOver(move.key(), move.epoch()));
            }
            if (wanted) {
                this.member.publishEvent(move);
            }
        }
    }

    private boolean isActiveHere(ChildRecord row) {
        Claim claim = row.claimOf(this.member.self());
        return claim != null && claim.role() == Role.ACTIVE;
    }

}
