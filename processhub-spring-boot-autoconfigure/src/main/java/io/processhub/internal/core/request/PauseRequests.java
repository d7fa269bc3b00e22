package io.processhub.internal.core.request;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.MemberId;
import io.processhub.UpdateResult;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.metadata.Pauses;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.quorum.QuorumProtocol;
import io.processhub.internal.core.registry.Registry;
import io.processhub.internal.core.takeover.PausedChildren;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the application's requests to pause and resume children on this member. A
 * request first writes the child's record. A pause then waits until all claims are
 * released (see {@link PausedChildren}).
 */
public final class PauseRequests extends RecordRequests<PauseRequests.Pause> {

    public PauseRequests(LocalMember member, Registry registry, QuorumProtocol quorum) {
        super(member, registry, quorum);
    }

    static final class Pause extends Change {

        /** Whether the child is to be paused, instead of resumed. */
        private final boolean on;

        /** The latest command. It is repeated unchanged if it gets no response. */
        private RegistryCommand.@Nullable SetPaused command;

        Pause(CoordinatorInput.SetPaused call, ChildKey key) {
            super(call.request(), key);
            this.on = call.paused();
        }

        @Override
        boolean isSentAs(RegistryCommand sent) {
            return sent.equals(this.command);
        }

    }

    public void begin(CoordinatorInput.SetPaused call) {
        begin(call.request(), call.keys().stream().map((key) -> new Pause(call, key)).toList(), List.of(),
                call.timeout().plus(call.paused() ? longestGrace(call.keys()) : Duration.ZERO));
    }

    @Override
    @Nullable ChildError rejection(ChildKey key) {
        return ChildTraits.of(key).startsOnDemand()
                ? new ChildError.Refused(key, "an entity cannot be paused or resumed, because any call activates it")
                : super.rejection(key);
    }

    @Override
    @Nullable RegistryCommand command(Pause pause, @Nullable ChildRecord row) {
        // Check again, because the quorum may have been lost.
        ChildError error = rejection(pause.key);
        if (error != null) {
            end(pause, error);
            return null;
        }
        if (pause.command == null) {
            long revision = Math.max(this.member.now().toEpochMilli(), (row == null) ? 0 : row.pauseRevision() + 1);
            pause.command = new RegistryCommand.SetPaused(pause.key, (row == null) ? 0 : row.startId(), pause.on,
                    revision);
        }
        return pause.command;
    }

    @Override
    public void onResponse(RegistryCommand command, @Nullable ChildRecord row) {
        if (!(command instanceof RegistryCommand.SetPaused sent)) {
            return;
        }
        ChildRecord known = this.view.get(sent.key());
        for (Pause pause : waitingFor(sent)) {
            boolean gone = row == null || row.isRemoved();
            if (gone && (known == null || known.isRemoved())) {
                end(pause, new ChildError.NotFound(sent.key()));
            }
            else if (row != null && !gone && row.startId() == sent.startId() && Pauses.isRequested(row) == sent.paused()
                    && isAsRecent(row, known)) {
                pause.writtenAt = this.member.now();
            }
            else {
                // The view or the map was outdated, or a concurrent change has won. Retry
                // with the current record.
                pause.command = null;
            }
        }
    }

    private static boolean isAsRecent(ChildRecord row, @Nullable ChildRecord known) {
        return known == null || known.startId() == row.startId() && known.pauseRevision() <= row.pauseRevision();
    }

    @Override
    void awaitEffect(Pause pause, @Nullable ChildRecord row) {
        RegistryCommand.SetPaused written = Objects.requireNonNull(pause.command);
        if (row == null || row.isRemoved() || row.startId() != written.startId()) {
            end(pause, new ChildError.NotFound(pause.key));
        }
        else if (pause.on && !Pauses.isRequested(row) && row.pauseRevision() > written.revision()) {
            end(pause, new ChildError.Refused(pause.key, "it was resumed before the pause had completed"));
        }
        else if ((!pause.on || row.isPaused() && row.claims().isEmpty()) && isConfirmed(pause)) {
            end(pause, (!pause.on && Pauses.isDeclared(row.spec())) ? new ChildError.Refused(pause.key,
                    "it is still paused, because its spec declares it as paused. Any requested pause has ended. Change the spec, or have its source return it without a pause",
                    ChildError.Refused.Cause.DECLARED_PAUSE) : null);
        }
    }

    @Override
    List<MemberId> awaited(Pause pause) {
        return pause.on ? holders(this.view.get(pause.key)) : List.of();
    }

    @Override
    Effect completion(long request, List<Pause> done, List<ChildError> errors) {
        return new Effect.CompleteUpdate(request,
                new UpdateResult(done.stream().map((pause) -> pause.key).toList(), errors));
    }

}
