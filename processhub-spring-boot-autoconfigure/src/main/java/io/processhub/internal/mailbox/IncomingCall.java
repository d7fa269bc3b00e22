package io.processhub.internal.mailbox;

import java.time.Duration;
import java.util.Map;

import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.MemberId;

/**
 * A call that is queued or executing on the child's member.
 *
 * @param round a number that the caller increases whenever accepted calls are returned to
 * it, so that the child's member can reject calls that would overtake them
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

    public boolean isExpired() {
        return System.nanoTime() - this.deadline >= 0;
    }

    /** Return the time until the caller times out. */
    Duration timeLeft() {
        return Duration.ofNanos(Math.max(1, this.deadline - System.nanoTime()));
    }

    public void reply(CallResult result) {
        this.replies.completed(this.key, this.number, result);
    }

    public void fail(Reason reason, String text) {
        reply(CallResult.Failed.of(reason, text));
    }

}
