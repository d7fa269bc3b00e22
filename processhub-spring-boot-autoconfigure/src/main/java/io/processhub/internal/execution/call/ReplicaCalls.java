package io.processhub.internal.execution.call;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.internal.execution.mailbox.CallReplies;
import io.processhub.internal.execution.mailbox.CallResult;
import io.processhub.internal.execution.mailbox.OutgoingCall;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Tracks calls that are addressed to a specific replica, regardless of its role. Each
 * call is sent once and does not follow the child when it moves. These calls have
 * negative numbers, whereas the ordinary calls in {@link CallLanes} have positive ones.
 */
final class ReplicaCalls implements CallReplies {

    private final CallRoutes routes;

    private final Consumer<CallLane.Batch> sender;

    private final AtomicLong numbers;

    private final Map<Long, PendingCall> open = new ConcurrentHashMap<>();

    /** The calls that wait until this member has rejoined after a pause. */
    private final Queue<CallLane.Batch> delayed = new ConcurrentLinkedQueue<>();

    private volatile boolean ended;

    /**
     * Create an instance without calls.
     * @param firstNumber the exclusive lower bound for the absolute values of call
     * numbers
     */
    ReplicaCalls(CallRoutes routes, Consumer<CallLane.Batch> sender, long firstNumber) {
        this.routes = routes;
        this.sender = sender;
        this.numbers = new AtomicLong(-firstNumber);
    }

    private record PendingCall(MemberId member, OutgoingCall call) {
    }

    /** Send a call to the member, and track it until it completes. */
    void add(MemberId member, OutgoingCall call) {
        long number = this.numbers.decrementAndGet();
        this.open.put(number, new PendingCall(member, call));
        if (this.ended) {
            failAll();
            return;
        }
        CallLane.Batch batch = new CallLane.Batch(member, number, 0, Map.of(number, call));
        if (!this.delayed.isEmpty() || this.routes.holdsCalls()) {
            this.delayed.add(batch);
        }
        else {
            this.sender.accept(batch);
        }
    }

    boolean isEmpty() {
        return this.open.isEmpty() && this.delayed.isEmpty();
    }

    /**
     * Fail the calls that have timed out or whose target is down, and send the delayed
     * ones.
     */
    void sweep() {
        long now = Time.nanos();
        this.open.forEach((number, asked) -> {
            if (asked.call().isExpired(now)) {
                fail(number, Reason.TIMED_OUT,
                        "timed out waiting for a response from " + asked.member() + this.routes.timeoutHint());
            }
            else if (!this.routes.isMember(asked.member())) {
                fail(number, Reason.MEMBER_GONE,
                        asked.member() + " is down; the call may or may not have been executed");
            }
        });
        this.delayed.removeIf((batch) -> !this.open.containsKey(batch.number()));
        while (!this.delayed.isEmpty() && !this.routes.holdsCalls()) {
            // The batch stays in the queue until it is sent, so that no new call
            // overtakes it.
            try {
                this.sender.accept(this.delayed.element());
            }
            finally {
                this.delayed.remove();
            }
        }
    }

    /** Fail all current and future calls. */
    void failAll() {
        this.ended = true;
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
