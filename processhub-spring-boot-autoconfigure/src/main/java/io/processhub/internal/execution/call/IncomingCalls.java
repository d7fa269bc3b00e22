package io.processhub.internal.execution.call;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.protocol.CallMessage;
import io.processhub.internal.execution.mailbox.CallReplies;
import io.processhub.internal.execution.mailbox.CallResult;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.execution.mailbox.HubCommand;
import io.processhub.internal.execution.mailbox.IncomingArguments;
import io.processhub.internal.execution.mailbox.IncomingCall;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Delivers calls to the mailboxes of local children. A caller's view may be out of date,
 * so the child might not run on this member. Its calls are then returned to the caller,
 * together with the claim that shows where the child runs. This class is thread-safe and
 * never blocks.
 */
public final class IncomingCalls {

    /** An upper bound for the time that a batch can be in flight. */
    private static final Duration MAX_TRANSIT_TIME = Duration.ofMinutes(2);

    private static final Duration QUIET = Duration.ofMillis(100);

    private final MemberId self;

    private final Function<ChildKey, @Nullable ChildRecord> records;

    private final Mailboxes mailboxes;

    private final Activator activator;

    private final ValueJson json;

    /**
     * The {@link Barrier} for each caller whose calls were returned. It is removed when a
     * batch is accepted that the caller sent after receiving those calls.
     */
    private final Map<Caller, Barrier> barriers = new ConcurrentHashMap<>();

    /** The number of batches that wait for an activation. */
    private final AtomicInteger activating = new AtomicInteger();

    private volatile long lastReceived = Time.nanos() - QUIET.toNanos();

    public IncomingCalls(MemberId self, Function<ChildKey, @Nullable ChildRecord> records, Mailboxes mailboxes,
            Activator activator, ValueJson json) {
        this.activator = activator;
        this.json = json;
        this.self = self;
        this.records = records;
        this.mailboxes = mailboxes;
    }

    /** Looks up the mailboxes of local children. */
    @FunctionalInterface
    public interface Mailboxes {

        /**
         * Return a child's mailbox, or {@code null} if the child does not run on this
         * member.
         * @param standingBy whether to include a standby replica
         */
        @Nullable ChildMailbox find(ChildKey key, boolean standingBy);

        /**
         * Return whether an entity was deleted recently, and has not been called since.
         */
        default boolean wasDeleted(ChildKey entity) {
            return false;
        }

        /** Return whether the memory budget currently prevents an entity's activation. */
        default boolean lacksRoomFor(ChildKey key) {
            return false;
        }

        /** Queue an entity's activation, and report whether its range has accepted it. */
        default CompletionStage<Boolean> activateLater(ChildKey entity) {
            return CompletableFuture.completedFuture(false);
        }

    }

    private record Caller(MemberId member, ChildKey key) {
    }

    /**
     * Rejects the batches that a caller sent before it learned that some of its calls had
     * been returned. Those batches would otherwise overtake the returned calls.
     *
     * @param round the highest {@link CallMessage.Calls#round()} to reject
     * @param since the {@link Time#nanos()} at which the calls were returned
     */
    private record Barrier(long round, long since) {
    }

    /** Return whether no other member has sent calls recently. */
    public boolean isQuiet() {
        return Time.nanos() - this.lastReceived >= QUIET.toNanos() && this.activating.get() == 0;
    }

    /** Handle a batch of calls from another member. */
    public void receive(CallMessage.Calls calls, CallReplies replies) {
        long now = Time.nanos();
        this.lastReceived = now;
        List<IncomingCall> incoming = new ArrayList<>(calls.calls().size());
        for (CallMessage.Call call : calls.calls()) {
            incoming.add(new IncomingCall(calls.caller(), calls.key(), call.number(), calls.round(), call.method(),
                    new IncomingArguments.Serialized(call.args(), this.json), now + call.millis() * 1_000_000, replies,
                    call.context()));
        }
        receive(calls.caller(), calls.key(), calls.batch(), calls.round(), incoming, replies);
    }

    /**
     * Handle an ordered batch of calls from one caller to one child. A passivated entity
     * is activated first.
     * @param batch the batch number, which is negative if the calls are for the local
     * replica regardless of its role
     */
    public void receive(MemberId caller, ChildKey key, long batch, long round, List<IncomingCall> calls,
            CallReplies replies) {
        boolean inactive = batch > 0 && EntityKeys.isEntity(key) && this.mailboxes.find(key, false) == null;
        boolean uncalled = inactive && calls.stream()
            .allMatch((call) -> call.command() == HubCommand.ACTIVATE || call.command() == HubCommand.DELIVER
                    || call.command() == HubCommand.MERGE);
        if (uncalled && this.mailboxes.wasDeleted(key)) {
            // These requests predate the deletion. Polling finds any stored message.
            calls.forEach((call) -> call.reply(new CallResult.Shared(null)));
        }
        else if (uncalled && calls.stream().allMatch(IncomingCall::activatesLater)) {
            this.mailboxes.activateLater(key).thenAccept((accepted) -> {
                if (accepted) {
                    calls.forEach((call) -> call.reply(new CallResult.Shared(null)));
                }
                else {
                    activateAndDeliver(key, false, calls, () -> deliver(caller, key, batch, round, calls, replies));
                }
            });
        }
        else if (inactive) {
            activateAndDeliver(key, !uncalled, calls, () -> deliver(caller, key, batch, round, calls, replies));
        }
        else {
            deliver(caller, key, batch, round, calls, replies);
        }
    }

    /** The caller sends no further batch until this one is accepted or returned. */
    private void activateAndDeliver(ChildKey entity, boolean called, List<IncomingCall> calls, Runnable delivery) {
        this.activating.incrementAndGet();
        this.activator.activate(entity, called).whenComplete((_, failure) -> {
            if (failure instanceof RejectedExecutionException) {
                calls.forEach((call) -> call.fail(ChildCallException.Reason.OVERLOADED,
                        "The call was rejected and not executed. " + failure.getMessage()));
            }
            else {
                delivery.run();
            }
        }).whenComplete((_, _) -> this.activating.decrementAndGet());
    }

    private void deliver(MemberId caller, ChildKey key, long batch, long round, List<IncomingCall> calls,
            CallReplies replies) {
        Caller from = new Caller(caller, key);
        ChildMailbox mailbox = this.mailboxes.find(key, batch < 0);
        // Look up the mailbox first and the barrier second. A closing mailbox sets the
        // barrier before the next mailbox exists, so this order cannot find the new
        // mailbox and miss the barrier.
        Barrier barrier = this.barriers.get(from);
        if (mailbox != null && batch < 0 && calls.getFirst().isControl()) {
            calls.forEach(mailbox::control);
        }
        else if (batch > 0 && barrier != null && round <= barrier.round()) {
            replies.returned(key, batch, numbers(calls), holder(key),
                    "earlier calls were returned and must be sent again first");
        }
        else if (mailbox != null && mailbox.offer(calls)) {
            if (barrier != null) {
                this.barriers.remove(from, barrier);
            }
            replies.accepted(key, batch, !mailbox.isConcurrent());
        }
        else {
            replies.returned(key, batch, numbers(calls), holder(key), reason(key));
        }
    }

    /** Return accepted calls that were not executed to their callers. */
    public void returnCalls(List<IncomingCall> calls) {
        Map<CallReplies, List<IncomingCall>> byCaller = new LinkedHashMap<>();
        for (IncomingCall call : calls) {
            this.barriers.merge(new Caller(call.caller(), call.key()), new Barrier(call.round(), Time.nanos()),
                    (one, other) -> (one.round() > other.round()) ? one : other);
            byCaller.computeIfAbsent(call.replies(), (replies) -> new ArrayList<>()).add(call);
        }
        byCaller.forEach((replies, some) -> {
            ChildKey key = some.getFirst().key();
            replies.returned(key, 0, numbers(some), holder(key), "the child was stopped or has failed");
        });
    }

    /** Evict the expired barriers of callers that have not called again. */
    void evictBarriers() {
        long longAgo = Time.nanos() - MAX_TRANSIT_TIME.toNanos();
        this.barriers.values().removeIf((barrier) -> barrier.since() - longAgo < 0);
    }

    private static List<Long> numbers(List<IncomingCall> calls) {
        return calls.stream().map(IncomingCall::number).toList();
    }

    private @Nullable Claim holder(ChildKey key) {
        ChildRecord row = this.records.apply(key);
        Claim claim = (row == null || row.isRemoved()) ? null : row.active().orElse(null);
        return (claim == null || claim.member().equals(this.self)) ? null : claim;
    }

    private String reason(ChildKey key) {
        if (this.mailboxes.lacksRoomFor(key)) {
            return "the entity's activation is waiting for room in processhub.max-state-memory on " + this.self;
        }
        ChildRecord row = this.records.apply(key);
        Claim claim = (row == null) ? null : row.claimOf(this.self);
        if (claim == null) {
            return "the child is not running on " + this.self;
        }
        return "the child is " + claim.state() + " on " + this.self
                + ((claim.error() != null) ? ", last error " + claim.error() : "");
    }

    /** Activates an entity on this member. */
    public interface Activator {

        /**
         * Begin an activation.
         * @param called {@code false} if the hub only continues the entity's own work
         */
        CompletionStage<?> activate(ChildKey entity, boolean called);

    }

}
