package io.processhub.internal.core.request;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.move.MoveRequests;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.registry.Registry;
import org.jspecify.annotations.Nullable;

/**
 * Advances the unfinished requests to move, stop, start, update or pause a child, in the
 * order of their precedence.
 */
public final class RequestReconciler {

    private final LocalMember member;

    private final Registry registry;

    private final MoveRequests moves;

    private final StopRequests stops;

    private final LateStarts lateStarts;

    private final StartRequests starts;

    private final StartRequestHandler startHandler;

    private final UpdateRequests updates;

    private final PauseRequests pauses;

    public RequestReconciler(LocalMember member, Registry registry, MoveRequests moves, StopRequests stops,
            LateStarts lateStarts, StartRequests starts, StartRequestHandler startHandler, UpdateRequests updates,
            PauseRequests pauses) {
        this.member = member;
        this.registry = registry;
        this.moves = moves;
        this.stops = stops;
        this.lateStarts = lateStarts;
        this.starts = starts;
        this.startHandler = startHandler;
        this.updates = updates;
        this.pauses = pauses;
    }

    public StartRequests starts() {
        return this.starts;
    }

    public StartRequestHandler startHandler() {
        return this.startHandler;
    }

    /**
     * Advance a child's requests, and return whether all other decisions about it have to
     * wait.
     */
    public boolean reconcile(ChildKey key, @Nullable ChildRecord row) {
        this.moves.reconcile(key, row);
        return this.registry.calls().isBusy(key) || repeatStop(row) || this.stops.reconcile(key, row)
                || this.lateStarts.reconcile(key, row) || this.startHandler.reconcile(key, row)
                || this.updates.reconcile(key, row) || this.pauses.reconcile(key, row);
    }

    /** Correct a record that has undone a stop, and return whether that was needed. */
    private boolean repeatStop(@Nullable ChildRecord row) {
        RegistryCommand command = (row != null) ? this.registry.stoppedStarts().correction(row) : null;
        if (command != null) {
            this.registry.calls().add(command);
        }
        return command != null;
    }

    /** Notify the starts, and queue the children that have open requests. */
    public void quorumChanged(boolean missing) {
        this.starts.quorumChanged();
        if (missing) {
            this.startHandler.quorumLost();
        }
        this.member.work().soon(this.stops.keys());
        this.member.work().soon(this.pauses.keys());
        this.member.work().soon(this.startHandler.keys());
        this.member.work().soon(this.lateStarts.keys());
    }

}
