package io.processhub.internal.execution.call;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.processhub.ChildCallException.Reason;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.internal.execution.mailbox.CallResult;
import io.processhub.internal.execution.mailbox.OutgoingCall;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * The ordered queue of calls from this member to one child.
 * <p>
 * Queued calls are sent in batches to the member that holds the child. The next batch is
 * sent only after the previous one has been acknowledged, and calls go to a different
 * member only after the previous member has responded to all calls that it received.
 * Calls are therefore never reordered or executed twice. A returned call is requeued at
 * its original position.
 * <p>
 * This class is thread-safe. It does not send messages or complete calls itself.
 */
final class CallLane {

    private static final Size MAX_BATCH_CALLS = Size.of("CallLane.MAX_BATCH_CALLS", 1_000);

    /**
     * The total length of JSON arguments at which a batch takes no more calls, to avoid
     * very large messages.
     */
    private static final Size MAX_BATCH_LENGTH = Size.of("CallLane.MAX_BATCH_LENGTH", 256 * 1024);

    /** The maximum number of consecutive redirects to follow without a delay. */
    private static final Size MAX_REDIRECTS = Size.of("CallLane.MAX_REDIRECTS", 3);

    private static final long RETRY_DELAY = Duration.ofMillis(20).toNanos();

    private static final long LATE_RESPONSE_TIMEOUT = Duration.ofSeconds(1).toNanos();

    private final LongSupplier numbers;

    private final CallRoutes routes;

    private final TreeMap<Long, OutgoingCall> waiting = new TreeMap<>();

    /** Calls that were sent to {@link #sentTo} and await a response. */
    private final TreeMap<Long, OutgoingCall> sent = new TreeMap<>();

    private final AtomicLong pendingBytes = new AtomicLong();

    private @Nullable MemberId sentTo;

    /** The node ID that this member had when it sent those calls. */
    private @Nullable String sentFrom;

    /** The number of the unacknowledged batch, or 0 if there is none. */
    private long batchInFlight;

    private Set<Long> callsInFlight = Set.of();

    /**
     * Sent with each batch, and increased whenever the target returns calls that it had
     * accepted. It lets the target reject batches that were sent before this member
     * received those calls.
     */
    private long round;

    /** The time at which {@link #sentTo} was first seen to be down, or 0 if it is up. */
    private long downSince;

    private int hops;

    private boolean activating;

    private int bounces;

    /** Whether calls have been returned since a batch was last accepted. */
    private boolean redirected;

    private long notBefore;

    /** No call times out before this time. */
    private long firstDeadline;

    private @Nullable Claim hint;

    private String holdReason = "it has not been routed yet";

    CallLane(LongSupplier numbers, CallRoutes routes) {
        this.routes = routes;
        this.numbers = numbers;
        this.round = numbers.getAsLong();
        this.notBefore = Time.nanos();
    }

    /** A batch of calls that is ready to be sent to a member. */
    record Batch(MemberId target, long number, long round, Map<Long, OutgoingCall> calls) {
    }

    /**
     * Return the counter of the total size, in bytes, of this queue's calls that have not
     * completed.
     */
    AtomicLong pendingBytes() {
        return this.pendingBytes;
    }

    synchronized void add(OutgoingCall call) {
        if (isEmpty() || call.isExpired(this.firstDeadline)) {
            this.firstDeadline = call.deadline();
        }
        this.waiting.put(this.numbers.getAsLong(), call);
    }

    synchronized boolean isEmpty() {
        return this.waiting.isEmpty() && this.sent.isEmpty();
    }

    /**
     * Return whether a batch could be sent now, provided that there is a route to the
     * child.
     */
    synchronized boolean isReady(long now) {
        return hasCallsToSend() && now - this.notBefore >= 0;
    }

    /** Return whether calls are queued and no batch awaits its acknowledgment. */
    synchronized boolean hasCallsToSend() {
        return !this.waiting.isEmpty() && this.batchInFlight == 0;
    }

    /** Return the child's claim according to the last redirect or registry lookup. */
    synchronized @Nullable Claim hint() {
        return this.hint;
    }

    /**
     * Record the active claim that a registry lookup returned, or {@code null} if there
     * is none.
     */
    synchronized void expectAt(@Nullable Claim claim) {
        this.hint = claim;
    }

    /**
     * Return the next batch for the given member and mark it as in flight, or return
     * {@code null} if nothing can be sent now.
     */
    synchronized @Nullable Batch begin(MemberId target, long now) {
        if (!isReady(now)) {
            return null;
        }
        if (!this.sent.isEmpty() && (!target.equals(this.sentTo) || hasRejoined())) {
            hold("earlier calls are awaiting a response from " + this.sentTo, now);
            return null;
        }
        Map<Long, OutgoingCall> calls = new TreeMap<>();
        long text = 0;
        while (!this.waiting.isEmpty() && calls.size() < MAX_BATCH_CALLS.get() && text < MAX_BATCH_LENGTH.get()) {
            Map.Entry<Long, OutgoingCall> first = this.waiting.pollFirstEntry();
            calls.put(first.getKey(), first.getValue());
            text += first.getValue().length();
        }
        this.sent.putAll(calls);
        this.sentTo = target;
        this.sentFrom = this.routes.node(this.routes.self());
        this.batchInFlight = this.numbers.getAsLong();
        this.callsInFlight = calls.keySet();
        return new Batch(target, this.batchInFlight, this.round, calls);
    }

    /**
     * Suspend sending briefly. The reason is reported for calls that time out in the
     * queue.
     */
    synchronized void hold(String reason, long now) {
        this.holdReason = reason;
        this.notBefore = now + RETRY_DELAY;
    }

    /** Send nothing for a moment, without changing the reason that a timeout reports. */
    synchronized void pause(long now) {
        this.notBefore = now + RETRY_DELAY;
    }

    /**
     * Mark a request to activate the entity as in flight.
     * @return {@code false} if one is in flight already, so no other should be sent
     */
    synchronized boolean beginActivation() {
        boolean first = !this.activating;
        this.activating = true;
        return first;
    }

    synchronized void endActivation(@Nullable Claim claim, @Nullable String problem) {
        this.activating = false;
        if (problem != null) {
            hold("the entity could not be activated: " + problem, Time.nanos());
        }
        else {
            this.hint = claim;
            this.notBefore = Time.nanos();
        }
    }

    /**
     * Count a batch that was returned without naming another member to try.
     * @return {@code true} for every 25th such batch, which is about twice a second
     */
    synchronized boolean isBouncing() {
        return ++this.bounces % 25 == 0;
    }

    synchronized boolean isRedirected() {
        return this.redirected;
    }

    synchronized void accepted(long batch) {
        if (this.batchInFlight == batch) {
            this.redirected = false;
            this.batchInFlight = 0;
            this.hops = 0;
            // Release the key set view, which would keep the batch's arguments reachable.
            this.callsInFlight = Set.of();
        }
    }

    /** Treat any outcome of a call as an acknowledgment of its whole batch. */
    private void acceptedWith(long number) {
        if (this.callsInFlight.contains(number)) {
            accepted(this.batchInFlight);
        }
    }

    /** Requeue calls that the target member did not execute. */
    synchronized void returned(long batch, List<Long> returned, @Nullable Claim holder, String reason) {
        for (long number : returned) {
            OutgoingCall call = this.sent.remove(number);
            if (call != null) {
                this.waiting.put(number, call);
            }
        }
        if (batch == this.batchInFlight) {
            this.batchInFlight = 0;
        }
        if (batch == 0) {
            returned.forEach(this::acceptedWith);
            this.round = this.numbers.getAsLong();
        }
        this.hint = holder;
        this.redirected = true;
        hold(reason, Time.nanos());
        if (holder != null && !holder.member().equals(this.sentTo) && this.hops++ < MAX_REDIRECTS.get()) {
            this.notBefore = Time.nanos();
        }
        else {
            this.hops = 0;
        }
    }

    synchronized @Nullable OutgoingCall completed(long number) {
        acceptedWith(number);
        return this.sent.remove(number);
    }

    /**
     * Remove the calls that have timed out, and return each with its failure. Only a call
     * that is still queued can be reported as not executed.
     */
    synchronized Map<OutgoingCall, CallResult> expired(long now, boolean quorum, Supplier<String> hint) {
        if (now - this.firstDeadline < 0 && !this.sent.isEmpty()) {
            return Map.of();
        }
        Map<OutgoingCall, CallResult> expired = new LinkedHashMap<>();
        String text = quorum ? "timed out waiting for a response; the call was "
                : "timed out while this member has no quorum; the call was ";
        this.sent.values()
            .removeIf((call) -> call.isExpired(now) && expired.put(call, CallResult.Failed.of(Reason.TIMED_OUT, text
                    + "sent to " + this.sentTo + "; it may have been executed or may still be" + hint.get())) == null);
        this.waiting.values()
            .removeIf((call) -> call.isExpired(now)
                    && expired.put(call, CallResult.Failed.notExecuted(quorum ? Reason.TIMED_OUT : Reason.NO_QUORUM,
                            text + "not executed: " + this.holdReason + hint.get())) == null);
        if (this.sent.isEmpty()) {
            this.batchInFlight = 0;
        }
        this.firstDeadline = now + Stream.concat(this.sent.values().stream(), this.waiting.values().stream())
            .mapToLong((call) -> call.deadline() - now)
            .min()
            .orElse(0);
        return Collections.unmodifiableMap(expired);
    }

    /**
     * Remove and return the sent calls if their target member has been down for
     * {@link #LATE_RESPONSE_TIMEOUT}. The delay allows for responses that the member sent
     * just before it left.
     */
    synchronized List<OutgoingCall> abandoned(long now) {
        if (this.sent.isEmpty() || this.sentTo == null || this.routes.isMember(this.sentTo)) {
            this.downSince = 0;
            return List.of();
        }
        this.downSince = (this.downSince != 0) ? this.downSince : now | 1;
        return (now - this.downSince < LATE_RESPONSE_TIMEOUT) ? List.of() : abandonAll();
    }

    /**
     * Remove and return the calls that were sent before this member rejoined. It has a
     * new node ID, so they get no response and would delay later calls.
     */
    synchronized List<OutgoingCall> abandonedByRejoining() {
        return (!this.sent.isEmpty() && hasRejoined()) ? abandonAll() : List.of();
    }

    private boolean hasRejoined() {
        String node = this.routes.node(this.routes.self());
        return !this.routes.self().equals(this.sentTo) && node != null && this.sentFrom != null
                && !node.equals(this.sentFrom);
    }

    /** Remove and return all calls that have been sent. */
    synchronized List<OutgoingCall> abandonAll() {
        List<OutgoingCall> abandoned = new ArrayList<>(this.sent.values());
        this.sent.clear();
        this.batchInFlight = 0;
        return abandoned;
    }

    /** Remove and return all calls that have not been sent. */
    synchronized List<OutgoingCall> removeQueued() {
        List<OutgoingCall> all = new ArrayList<>(this.waiting.values());
        this.waiting.clear();
        return all;
    }

}
