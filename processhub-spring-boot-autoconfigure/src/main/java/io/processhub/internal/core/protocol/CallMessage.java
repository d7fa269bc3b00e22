package io.processhub.internal.core.protocol;

import java.util.List;
import java.util.Map;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * A message about calls to children. These messages do not affect which member runs which
 * child, so they bypass the coordinator.
 */
public sealed interface CallMessage extends Message {

    /** Return the key of the called child. */
    ChildKey key();

    /**
     * A request to execute calls in the given order.
     *
     * @param caller the calling member
     * @param replyTo the caller's node
     * @param batch the number of this message; negative if the calls address the replica
     * on the receiving member, whether it is active or a standby
     * @param round a counter that increases whenever calls to the child are
     * {@link Returned returned} unexecuted; calls that were sent with a lower value must
     * not overtake the returned ones
     */
    record Calls(MemberId caller, String replyTo, ChildKey key, long batch, long round,
            List<Call> calls) implements CallMessage {

        public Calls {
            calls = List.copyOf(calls);
        }
    }

    /**
     * A single call.
     *
     * @param number identifies the call; greater than the numbers of the caller's earlier
     * calls
     * @param method identifies the method to invoke, as encoded by the caller
     * @param args the arguments as a JSON array
     * @param millis the remaining time until the caller times out
     * @param context the tracing context that is propagated from the caller to the
     * executing member
     */
    record Call(long number, String method, String args, long millis, Map<String, String> context) {

        public Call {
            context = Map.copyOf(context);
        }

    }

    /**
     * Acknowledges that the child runs on the sender and that the calls of a batch are
     * queued for it.
     */
    record Taken(ChildKey key, long batch) implements CallMessage {
    }

    /**
     * Hands calls that were not executed back to the caller.
     *
     * @param batch the batch that contained the calls, or 0 if it had already been
     * acknowledged
     * @param holder the child's claim according to the sender's copy of the registry, or
     * {@code null} if there is none
     */
    record Returned(ChildKey key, long batch, List<Long> numbers, @Nullable Claim holder,
            String reason) implements CallMessage {

        public Returned {
            numbers = List.copyOf(numbers);
        }
    }

    /**
     * The result of a call.
     *
     * @param value the return value as JSON, or {@code null} if the call failed
     * @param failure the failure, or {@code null} if the call succeeded
     */
    record CallResponse(ChildKey key, long number, @Nullable String value,
            @Nullable Failure failure) implements CallMessage {
    }

    /**
     * Describes why a call failed.
     *
     * @param thrown the class name of the exception that the child threw, or {@code null}
     * if it threw none
     * @param exception a declared exception as JSON, or {@code null} for any other
     * failure
     * @param notExecuted whether the method was certainly not invoked, even if the reason
     * leaves that open
     * @param afterCommit whether the method had committed something when it threw
     */
    record Failure(ChildCallException.Reason reason, String text, @Nullable String thrown, @Nullable String exception,
            boolean notExecuted, boolean afterCommit) {

        public Failure(ChildCallException.Reason reason, String text, @Nullable String thrown) {
            this(reason, text, thrown, null, false, false);
        }

    }

}
