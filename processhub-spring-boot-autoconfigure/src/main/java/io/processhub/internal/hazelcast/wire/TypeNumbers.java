package io.processhub.internal.hazelcast.wire;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import com.hazelcast.nio.serialization.HazelcastSerializationException;
import io.processhub.ChildError;
import io.processhub.internal.protocol.CallMessage;
import io.processhub.internal.protocol.EntityMessage;
import io.processhub.internal.protocol.ErasureMessage;
import io.processhub.internal.protocol.LimitMessage;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.protocol.VotingMessage;
import io.processhub.internal.store.StateCommand;
import org.jspecify.annotations.Nullable;

/**
 * Assigns a number to each type of message, command and error. The number is the first
 * byte of the serialized value.
 */
final class TypeNumbers {

    private static final Map<Integer, List<Class<?>>> ROWS = Map.of(1, List.of(Message.Hello.class,
            Message.Goodbye.class, Message.StartChildren.class, Message.StartResponse.class, Message.Records.class,
            Message.Digest.class, Message.GossipRecords.class, Message.Load.class, Message.PrepareChildren.class,
            Message.ChildrenPrepared.class, Message.Arrived.class, Message.MoveChild.class, Message.Rebalance.class,
            Message.SyncRequest.class, Message.SyncEnd.class, Message.Operate.class, Message.Refresh.class,
            Message.Takeovers.class, Message.PollSource.class, Message.SourcePolled.class, Message.Watching.class,
            Message.Stalls.class, Message.PollWorker.class, Message.WorkerStatus.class, Message.RegistryBuckets.class,
            Message.StartPermitRequest.class, Message.StartPermits.class, Message.PermittedMoves.class,
            Message.ActiveFailures.class, Message.LoanRequest.class, Message.LoanOffer.class), 50,
            List.of(VotingMessage.LeaseRequest.class, VotingMessage.LeaseResponse.class,
                    VotingMessage.GrantRequest.class, VotingMessage.GrantResponse.class,
                    VotingMessage.GrantWithdrawal.class, VotingMessage.TableRequest.class,
                    VotingMessage.TableResponse.class, VotingMessage.Prepare.class, VotingMessage.Promise.class,
                    VotingMessage.Propose.class, VotingMessage.Accepted.class, VotingMessage.RemovalRequest.class,
                    VotingMessage.Resignation.class),
            80,
            List.of(CallMessage.Calls.class, CallMessage.Taken.class, CallMessage.Returned.class,
                    CallMessage.CallResponse.class),
            90,
            List.of(EntityMessage.EntityStatus.class, EntityMessage.ListEntities.class,
                    EntityMessage.ManageEntities.class, EntityMessage.EntityRecords.class,
                    EntityMessage.EntityChanges.class),
            70,
            List.of(LimitMessage.Hints.class, LimitMessage.TurnOffer.class, LimitMessage.TurnReport.class,
                    LimitMessage.Activity.class, LimitMessage.Inquiry.class),
            100,
            List.of(ChildError.AlreadyExists.class, ChildError.Duplicate.class, ChildError.NotFound.class,
                    ChildError.UnknownType.class, ChildError.InvalidArgs.class, ChildError.TimedOut.class,
                    ChildError.Refused.class, ChildError.NoQuorum.class, ChildError.NotStored.class),
            150,
            List.of(RegistryCommand.Create.class, RegistryCommand.Take.class, RegistryCommand.Transfer.class,
                    RegistryCommand.Update.class, RegistryCommand.Remove.class, RegistryCommand.Complete.class,
                    RegistryCommand.Restore.class, RegistryCommand.Purge.class, RegistryCommand.Promote.class,
                    RegistryCommand.Withdraw.class, RegistryCommand.ChangeSpec.class, RegistryCommand.SetPaused.class),
            200, List.of(StateCommand.Open.class, StateCommand.Save.class, StateCommand.Forget.class), 130,
            List.of(ErasureMessage.ErasureRequest.class, ErasureMessage.ErasureResponse.class));

    private static final Map<Class<?>, Integer> NUMBERS = new HashMap<>();

    private static final @Nullable Class<?>[] TYPES = new Class<?>[256];

    static {
        ROWS.forEach((first, types) -> {
            for (int i = 0; i < types.size(); i++) {
                NUMBERS.put(types.get(i), first + i);
                TYPES[first + i] = types.get(i);
            }
        });
    }

    private TypeNumbers() {
    }

    /**
     * Return the format for a sealed interface: the type number, followed by the record.
     */
    static ValueFormat<Object> of(Class<?> family) {
        return new ValueFormat<>((out, value) -> {
            Class<?> type = value.getClass();
            out.octet(Objects.requireNonNull(NUMBERS.get(type), type::getName));
            RecordFormat.of(type).write(out, value);
        }, (in) -> {
            int number = in.octet();
            Class<?> type = TYPES[number];
            if (number == 0) {
                return null;
            }
            if (type == null || !family.isAssignableFrom(type)) {
                throw new HazelcastSerializationException(
                        "ProcessHub: the data is corrupt: " + family.getSimpleName() + " has no type " + number);
            }
            return RecordFormat.of(type).read(in);
        });
    }

}
