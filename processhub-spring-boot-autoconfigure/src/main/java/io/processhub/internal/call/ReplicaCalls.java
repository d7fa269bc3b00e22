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
import io.processhub.internal.child.CallReplies;
import io.processhub.internal.child.CallResult;
import io.processhub.internal.child.OutgoingCall;
import org.jspecify.annotations.Nullable;

/**
 * Calls to one replica each, whatever its role. They go to its member once, and do not
 * follow the child when it moves. Their numbers are negative, which tells them from those
 * of {@link CallLanes}.
 */
final class ReplicaCalls implements CallReplies {

    private final Predicate<MemberId> here;

    private final AtomicLong numbers;

    private final Map<Long, Asked> open = new ConcurrentHashMap<>();

    private volatile @Nullable RuntimeException ended;

    /**
     * No calls yet.
     * @param here whether a member is here
     * @param firstNumber calls have numbers below its negative
     */
    ReplicaCalls(Predicate<MemberId> here, long firstNumber) {
        this.here = here;
        this.numbers = new AtomicLong(-firstNumber);
    }

    private record Asked(MemberId member, OutgoingCall call) {
    }

    /** Keeps a call until it is answered; answers what is to go to the member now. */
    CallLane.Batch add(MemberId member, OutgoingCall call) {
        long number = this.numbers.decrementAndGet();
        this.open.put(number, new Asked(member, call));
        RuntimeException reason = this.ended;
        if (reason != null) {
            failAll(reason);
        }
        return new CallLane.Batch(member, number, 0, Map.of(number, call));
    }

    boolean isEmpty() {
        return this.open.isEmpty();
    }

    /** Gives up what can wait no longer. */
    void sweep() {
        long now = System.nanoTime();
        this.open.forEach((number, asked) -> {
            if (asked.call().isExpired(now)) {
                fail(number, Reason.TIMED_OUT, "no answer in time from " + asked.member());
            }
            else if (!this.here.test(asked.member())) {
                fail(number, Reason.MEMBER_GONE, asked.member() + " is gone; the call was carried out or not");
            }
        });
    }

    /** Ends all calls, those that are yet to come too. */
    void failAll(RuntimeException reason) {
        this.ended = reason;
        this.open.keySet().forEach((number) -> {
            Asked asked = this.open.remove(number);
            if (asked != null) {
                asked.call().end(reason);
            }
        });
    }

    private void fail(long number, Reason reason, String text) {
        answered(number, CallResult.Failed.of(reason, text));
    }

    private void answered(long number, CallResult outcome) {
        Asked asked = this.open.remove(number);
        if (asked != null) {
            asked.call().complete(outcome);
        }
    }

    @Override
    public void taken(ChildKey key, long batch, boolean inTurn) {
        // nothing waits for that
    }

    @Override
    public void returned(ChildKey key, long batch, List<Long> numbers, @Nullable Claim holder, String reason) {
        numbers
            .forEach((number) -> fail(number, Reason.UNKNOWN_CHILD, "this replica did not take the call: " + reason));
    }

    @Override
    public void answered(ChildKey key, long number, CallResult outcome) {
        answered(number, outcome);
    }

}
