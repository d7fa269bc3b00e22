package io.processhub.internal.core.request;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.MemberId;
import io.processhub.StopResult;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.quorum.QuorumProtocol;
import io.processhub.internal.core.registry.Registry;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the application's stop requests on this member. A stop first marks the child's
 * record as removed. Each member that runs the child then stops it and releases its
 * claim.
 */
public final class StopRequests extends RecordRequests<StopRequests.Stop> {

    public StopRequests(LocalMember member, Registry registry, QuorumProtocol quorum) {
        super(member, registry, quorum);
    }

    static final class Stop extends Change {

        private final Ending ending;

        /**
         * The timestamp that the request writes into the records it removes. It
         * identifies them as removed by this request, even after a retry.
         */
        private final long begunAt;

        /**
         * The ID of the start request that created the child, or {@code null} if it is
         * not known yet.
         */
        private @Nullable Long startId;

        /** The members that had a claim when {@link #startId} was last set. */
        private List<MemberId> holders = List.of();

        Stop(CoordinatorInput.Stop call, ChildKey key, long begunAt) {
            super(call.request(), key);
            this.ending = call.ending();
            this.begunAt = begunAt;
        }

        /** Remember which start request created the child, unless that is known. */
        private Stop bindTo(@Nullable ChildRecord row) {
            if (this.startId == null && row != null) {
                this.startId = row.startId();
                this.holders = holders(row);
            }
            return this;
        }

        /** Any removal serves all stops of the child. */
        @Override
        boolean isSentAs(RegistryCommand command) {
            return command instanceof RegistryCommand.Remove || command instanceof RegistryCommand.Withdraw;
        }

    }

    public void begin(CoordinatorInput.Stop call) {
        long now = this.member.nowAsRemoval();
        begin(call.request(),
                call.keys().stream().map((key) -> new Stop(call, key, now).bindTo(this.view.get(key))).toList(),
                List.of(), call.timeout().plus(longestGrace(call.keys())));
    }

    /**
     * If known, the command names the start request that created the child. It then has
     * no effect on a child that is started again before the command is executed or
     * retried.
     */
    @Override
    RegistryCommand command(Stop stop, @Nullable ChildRecord row) {
        Long startId = stop.bindTo(row).startId;
        return (startId == null) ? new RegistryCommand.Remove(stop.key, stop.begunAt, stop.ending)
                : new RegistryCommand.Withdraw(stop.key, startId, stop.begunAt, stop.ending);
    }

    /** Wait until the child has ended on all members, or has been started again. */
    @Override
    void awaitEffect(Stop stop, @Nullable ChildRecord row) {
        boolean ended = row == null || !Objects.equals(row.startId(), stop.startId)
                || row.isRemoved() && row.claims().stream().allMatch((claim) -> this.member.isDown(claim.member()));
        if (ended && isConfirmed(stop)) {
            end(stop, null);
        }
    }

    @Override
    public void onResponse(RegistryCommand command, @Nullable ChildRecord row) {
        switch (command) {
            case RegistryCommand.Remove remove -> onResponse(remove.key(), remove.now(), null, row);
            case RegistryCommand.Withdraw withdraw ->
                onResponse(withdraw.key(), withdraw.now(), withdraw.startId(), row);
            default -> {
                // Other commands do not affect stops.
            }
        }
    }

    private void onResponse(ChildKey key, long now, @Nullable Long startId, @Nullable ChildRecord row) {
        ChildRecord known = this.view.get(key);
        if (known != null && ((row == null) ? !known.isSettled()
                : !known.isRemoved() && known.isNewerThan(row) && row.isSettled())) {
            return;
        }
        for (Stop stop : changesOf(key)) {
            if (row != null && !row.isRemoved() && startId != null && startId != row.startId()) {
                if (startId.equals(stop.startId)) {
                    onStartedAgain(stop);
                }
            }
            else if (row != null && (row.removedAt() == now || !row.claims().isEmpty())) {
                stop.startId = row.startId();
                stop.holders = holders(row);
                stop.writtenAt = this.member.now();
            }
            else if (stop.writtenAt == null) {
                end(stop, new ChildError.NotFound(key));
            }
        }
    }

    /**
     * Handle a child that was created by a different start request than this stop
     * expected. If a removal by this stop received no response, it may have stopped the
     * expected child, so the stop is complete. Otherwise this member's copy of the
     * registry was outdated, and the current child must still be stopped.
     */
    private void onStartedAgain(Stop stop) {
        if (stop.inDoubt) {
            end(stop, stop.holders.isEmpty() ? new ChildError.NotFound(stop.key) : null);
        }
        else {
            stop.startId = null;
        }
    }

    @Override
    List<MemberId> awaited(Stop stop) {
        return stop.holders;
    }

    @Override
    Effect completion(long request, List<Stop> done, List<ChildError> errors) {
        Map<ChildKey, List<MemberId>> stopped = new LinkedHashMap<>();
        done.forEach((stop) -> stopped.put(stop.key, stop.holders));
        return new Effect.CompleteStop(request, new StopResult(stopped, errors));
    }

}
