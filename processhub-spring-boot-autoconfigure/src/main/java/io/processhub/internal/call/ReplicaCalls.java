package io.processhub.internal.call;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.internal.mailbox.CallReplies;
import io.processhub.internal.mailbox.CallResult;
import io.processhub.internal.mailbox.OutgoingCall;
import org.jspecify.annotations.Nullable;

/**
 * Tracks calls that are addressed to a specific replica, regardless of its role. Each
 * call is sent once and does not follow the child when it moves. These calls have
 * negative numbers, whereas the ordinary calls in {@link CallLanes} have positive ones.
 */
final class ReplicaCalls implements CallReplies {

    private final Predicate<MemberId> isMember;

    private final AtomicLong numbers;

    private final Map<Long, PendingCall> open = new ConcurrentHashMap<>();

    private volatile @Nullable RuntimeException ended;

    /**
     * Create an instance without calls.
     * @param isMember tests whether a member is currently in the hub
     * @param firstNumber the exclusive lower bound for the absolute values of call
     * numbers
     */
    ReplicaCalls(Predicate<MemberId> isMember, long firstNumber) {
        this.isMember = isMember;
        this.numbers = new AtomicLong(-firstNumber);
    }

    private record PendingCall(MemberId member, OutgoingCall call) {
    }

    /** Track a call until it completes, and return the batch to send to the member. */
    CallLane.Batch add(MemberId member, OutgoingCall call) {
        long number = this.numbers.decrementAndGet();
        this.open.put(number, new PendingCall(member, call));
        RuntimeException reason = this.ended;
        if (reason != null) {
            failAll(reason);
        }
        return new CallLane.Batch(member, number, 0, Map.of(number, call));
    }

    boolean isEmpty() {
        return this.open.isEmpty();
    }

    /** Fail the calls that have timed out or whose target is down. */
    void sweep() {
        long now = System.nanoTime();
        this.open.forEach((number, asked) -> {
            if (asked.call().isExpired(now)) {
                fail(number, Reason.TIMED_OUT, "timed out waiting for a response from " + asked.member());
            }
            else if (!this.isMember.test(asked.member())) {
                fail(number, Reason.MEMBER_GONE,
                        asked.member() + " is down; the call may or may not have been executed");
            }
        });
    }

    /** Fail all current and future calls. */
    void failAll(RuntimeException reason) {
        this.ended = reason;
        this.open.keySet().forEach((number) -> {
            PendingCall asked = this.open.remove(number);
            if (asked != null) {
                asked.call().abandon();
            }
        });
    }

    private void fail(long number, Reason reason, String text) {
        answered(number, CallResult.Failed.of(reason, text));
    }

    private void answered(long number, CallResult outcome) {
        PendingCall asked = this.open.remove(number);
        if (asked != null) {
            asked.call().complete(outcome);
        }
    }

    @Override
    public void accepted(ChildKey key, long batch, boolean inTurn) {
        // Replica calls do not wait for acknowledgments.
    }

    @Override
    public void returned(ChildKey key, long batch, List<Long> numbers, @Nullable Claim holder, String reason) {
        numbers
            .forEach((number) -> fail(number, Reason.UNKNOWN_CHILD, "the replica did not accept the call: " + reason));
    }

    @Override
    public void completed(ChildKey key, long number, CallResult outcome) {
        answered(number, outcome);
    }

}
