package io.processhub.internal.execution.mailbox;

import java.lang.reflect.Type;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * A call that is queued or executing on the child's member.
 *
 * @param round a number that the caller increases whenever accepted calls are returned to
 * it, so that the child's member can reject calls that would overtake them
 * @param deadline the {@link Time#nanos()} at which the caller times out
 * @param context the entries that were propagated from the caller
 */
public record IncomingCall(MemberId caller, ChildKey key, long number, long round, String method,
        IncomingArguments args, long deadline, CallReplies replies, Map<String, String> context) implements Invocation {

    @Override
    public Kind kind() {
        return switch (command()) {
            case ACTIVATE, DELIVER, MAINTAIN -> Kind.HUB_COMMAND;
            case null, default -> Kind.CALL;
        };
    }

    @Override
    public @Nullable HubCommand command() {
        return HubCommand.of(this.method);
    }

    /** Return whether this call only requests an activation that may be queued. */
    public boolean activatesLater() {
        return command() == HubCommand.ACTIVATE
                && Boolean.TRUE.equals(this.args.values(new Type[] { Boolean.class })[0]);
    }

    /** Return whether this call is a deadlock probe or cancels a deadlocked call. */
    public boolean isControl() {
        return this.method.equals(DeadlockProbe.PROBE) || this.method.equals(DeadlockProbe.CANCEL);
    }

    @Override
    public void reply(CallResult result) {
        this.replies.completed(this.key, this.number, result);
    }

}
