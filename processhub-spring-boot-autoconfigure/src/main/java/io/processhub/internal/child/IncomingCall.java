package io.processhub.internal.child;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Map;

import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.protocol.CallMessage;
import io.processhub.internal.runtime.FailureText;
import org.jspecify.annotations.Nullable;

/**
 * A call that is queued or executing on the child's member.
 *
 * @param deadline the {@link System#nanoTime()} at which the caller times out
 * @param context the entries that were propagated from the caller
 */
public record IncomingCall(MemberId caller, ChildKey key, long number, long round, String method,
        IncomingArguments args, long deadline, CallReplies replies, Map<String, String> context) {

    /** Return whether another child made this call and tagged it with the given ID. */
    boolean hasId(String id) {
        return id.equals(this.context.get(DeadlockProbe.CALL_ID));
    }

    /** Return whether this call is a deadlock probe or cancels a deadlocked call. */
    public boolean isControl() {
        return DeadlockProbe.isControl(this.method);
    }

    boolean isExpired() {
        return System.nanoTime() - this.deadline >= 0;
    }

    /** Return the time until the caller times out. */
    Duration timeLeft() {
        return Duration.ofNanos(Math.max(1, this.deadline - System.nanoTime()));
    }

    /**
     * Send the child's reply to the caller.
     * @param declared the reply type that the child declares
     */
    void succeed(@Nullable Object value, Type declared) {
        ValueJson json = this.args.json();
        this.replies.completed(this.key, this.number,
                json.areShared(value) ? new CallResult.Shared(value) : CallResult.written(value, declared, json));
    }

    void fail(Reason reason, String text) {
        this.replies.completed(this.key, this.number, CallResult.Failed.of(reason, text));
    }

    void threw(Throwable thrown) {
        CallFailures.log(this.key, this.method, thrown);
        this.replies.completed(this.key, this.number, new CallResult.Failed(new CallMessage.Failure(Reason.CHILD_THREW,
                "the call threw " + FailureText.withCauses(thrown), thrown.getClass().getName())));
    }

}
