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
 * A call that waits for its child, or is carried out.
 *
 * @param deadline time of {@link System#nanoTime()} at which its caller gives up
 * @param context what its observer wants to know where it is carried out
 */
public record IncomingCall(MemberId caller, ChildKey key, long number, long round, String method,
        IncomingArguments args, long deadline, CallReplies replies, Map<String, String> context) {

    /** Return whether this is the call with the given id, made by another child. */
    boolean hasId(String id) {
        return id.equals(this.context.get(DeadlockProbe.CALL_ID));
    }

    /** Return whether this call searches for a deadlock or resolves one. */
    public boolean isControl() {
        return DeadlockProbe.isControl(this.method);
    }

    boolean isExpired() {
        return System.nanoTime() - this.deadline >= 0;
    }

    /** How long its caller goes on waiting. */
    Duration timeLeft() {
        return Duration.ofNanos(Math.max(1, this.deadline - System.nanoTime()));
    }

    /**
     * The child has replied.
     * @param declared what it says that it replies
     */
    void succeed(@Nullable Object value, Type declared) {
        ValueJson json = this.args.json();
        this.replies.answered(this.key, this.number,
                json.areShared(value) ? new CallResult.Shared(value) : CallResult.written(value, declared, json));
    }

    void fail(Reason reason, String text) {
        this.replies.answered(this.key, this.number, CallResult.Failed.of(reason, text));
    }

    void threw(Throwable thrown) {
        CallFailures.log(this.key, this.method, thrown);
        this.replies.answered(this.key, this.number, new CallResult.Failed(new CallMessage.Failure(Reason.CHILD_THREW,
                "it threw " + FailureText.withCauses(thrown), thrown.getClass().getName())));
    }

}
