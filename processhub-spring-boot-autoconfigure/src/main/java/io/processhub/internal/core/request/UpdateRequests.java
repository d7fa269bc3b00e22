package io.processhub.internal.core.request;

import java.util.List;

import io.processhub.ChildError;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.UpdateResult;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.quorum.QuorumProtocol;
import io.processhub.internal.core.registry.Registry;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the application's spec updates on this member. Each update is a single command
 * to the registry map. The member that runs the child then detects the change in the
 * record.
 */
public final class UpdateRequests extends RecordRequests<UpdateRequests.Update> {

    public UpdateRequests(LocalMember member, Registry registry, QuorumProtocol quorum) {
        super(member, registry, quorum);
    }

    static final class Update extends Change {

        private final ChildSpec spec;

        private RegistryCommand.@Nullable ChangeSpec command;

        Update(long request, ChildSpec spec) {
            super(request, spec.key());
            this.spec = spec;
        }

        @Override
        boolean isSentAs(RegistryCommand sent) {
            return sent.equals(this.command);
        }

    }

    public void begin(CoordinatorInput.Update call) {
        begin(call.request(), call.specs().stream().map((spec) -> new Update(call.request(), spec)).toList(),
                call.errors(), call.timeout());
    }

    @Override
    RegistryCommand command(Update update, @Nullable ChildRecord row) {
        long revision = Math.max(this.member.now().toEpochMilli(), (row == null) ? 0 : row.revision() + 1);
        update.command = new RegistryCommand.ChangeSpec(update.spec, revision);
        return update.command;
    }

    /** An update is sent again if the map has lost the record, or another one has won. */
    @Override
    public void onResponse(RegistryCommand command, @Nullable ChildRecord row) {
        for (Update update : waitingFor(command)) {
            if (row == null || row.isRemoved()) {
                if (row != null || this.view.find(update.key).isEmpty()) {
                    end(update, new ChildError.NotFound(update.key));
                }
            }
            else if (!row.spec().type().equals(update.spec.type())) {
                end(update, new ChildError.Refused(update.key, "the type cannot be changed from " + row.spec().type()
                        + " to " + update.spec.type() + "; stop the child and start it with the new type"));
            }
            else if (row.spec().equals(row.withOwnPause(update.spec))) {
                end(update, null);
            }
        }
    }

    @Override
    void awaitEffect(Update update, @Nullable ChildRecord row) {
        // An update ends with its response.
    }

    @Override
    Effect completion(long request, List<Update> done, List<ChildError> errors) {
        return new Effect.CompleteUpdate(request,
                new UpdateResult(done.stream().map((update) -> update.key).toList(), errors));
    }

}
