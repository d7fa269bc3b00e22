package io.processhub.internal.execution.call;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.execution.mailbox.CallReplies;
import io.processhub.internal.execution.mailbox.CallResult;
import io.processhub.internal.execution.mailbox.HubCommand;
import io.processhub.internal.execution.mailbox.IncomingArguments;
import io.processhub.internal.execution.mailbox.OutgoingCall;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Tracks this member's outgoing calls until they complete, in one {@link CallLane} per
 * child. {@link #sweep()} periodically retries the calls that cannot be sent yet.
 */
final class CallLanes implements CallReplies {

    /**
     * About how much heap a pending call occupies together with its caller's virtual
     * thread.
     */
    private static final int CALLER_BYTES = 5000;

    private final CallRoutes routes;

    private final Consumer<CallLane.Batch> sender;

    private final AtomicLong numbers;

    private final long maxPendingBytes;

    private final AtomicLong pendingBytes = new AtomicLong();

    private final Map<ChildKey, CallLane> lanes = new ConcurrentHashMap<>();

    /** Pending registry lookups for called children that are not in the local view. */
    private final Map<ChildKey, CompletableFuture<@Nullable ChildRecord>> registryLookups = new ConcurrentHashMap<>();

    /**
     * Has an entry for each method that has been called while many calls were pending.
     */
    private final Map<String, LoadShedding> shedding = new ConcurrentHashMap<>();

    private volatile @Nullable RuntimeException ended;

    /**
     * Create an instance without calls.
     * @param sender sends a batch to its target; must not block
     * @param firstNumber the exclusive lower bound for call and batch numbers
     * @param maxPendingBytes the maximum total size of the calls that await a response
     */
    CallLanes(CallRoutes routes, Consumer<CallLane.Batch> sender, long firstNumber, long maxPendingBytes) {
        this.maxPendingBytes = maxPendingBytes;
        this.numbers = new AtomicLong(firstNumber);
        this.routes = routes;
        this.sender = sender;
    }

    void add(OutgoingCall call) {
        CallLane lane = this.lanes.compute(call.key(), (key, known) -> {
            CallLane used = (known != null) ? known : new CallLane(this.numbers::incrementAndGet, this.routes);
            if (reserve(used, call)) {
                used.add(call);
            }
            return used;
        });
        RuntimeException reason = this.ended;
        if (reason == null) {
            sendReady(call.key(), lane);
        }
        else {
            failAll(reason);
        }
    }

    /**
     * Count a call against the size limit for pending calls, or fail the call if it does
     * not fit. Calls accumulate while their child is moving or unreachable. The calls to
     * one child may use half of the limit. One call to each child is always accepted.
     */
    private boolean reserve(CallLane lane, OutgoingCall call) {
        long size = call.size();
        long own = lane.pendingBytes().get();
        long total = this.pendingBytes.get();
        if (own > 0 && (own + size > this.maxPendingBytes / 2 || total + size > this.maxPendingBytes)) {
            call.reject("The call was rejected and not sent, because the pending calls reached "
                    + "processhub.calls.max-queued-size (" + total + " bytes from this member, including " + own
                    + " bytes for this child). Retry later.");
            return false;
        }
        LoadShedding load = sheddingFor(call, total);
        LongConsumer admitted = (load != null)
                ? load.admit(call.key(), Thread.currentThread().isVirtual() ? Thread.currentThread().threadId() : 0,
                        Time.nanos(), call.nanosLeft())
                : null;
        if (load != null && admitted == null) {
            call.reject(
                    "The call was rejected and not sent, because calls of this method arrive faster than they complete and would time out. Retry later.");
            return false;
        }
        lane.pendingBytes().addAndGet(size);
        this.pendingBytes.addAndGet(size);
        call.onEnd(() -> {
            lane.pendingBytes().addAndGet(-size);
            this.pendingBytes.addAndGet(-size);
            if (admitted != null) {
                admitted.accept(Time.nanos());
            }
        });
        return true;
    }

    /** Calls are not measured while few are pending, which saves them a lock. */
    private @Nullable LoadShedding sheddingFor(OutgoingCall call, long pending) {
        if (pending >= (long) LoadShedding.MIN_PENDING * IncomingArguments.CALL_OVERHEAD) {
            HubCommand command = HubCommand.of(call.method());
            if (command == HubCommand.ACTIVATE || command == HubCommand.MERGE) {
                // A merge sends these once per child, and would not repeat them.
                return null;
            }
            return this.shedding.computeIfAbsent(call.method(),
                    (_) -> new LoadShedding(Time.nanos(), Math.max(LoadShedding.MIN_PENDING,
                            Math.max(this.maxPendingBytes, Runtime.getRuntime().maxMemory() / 4) / CALLER_BYTES)));
        }
        LoadShedding known = this.shedding.get(call.method());
        return (known != null && known.isActive()) ? known : null;
    }

    private void sendReady(ChildKey key, CallLane lane) {
        while (lane.hasCallsToSend()) {
            long now = Time.nanos();
            if (!lane.isReady(now)) {
                return;
            }
            sendOrHold(key, lane, now);
        }
    }

    /**
     * Send the first attempt for a passivated entity to its owner. If that returns the
     * calls, they wait here for a start request.
     */
    private CallRoutes.Route route(ChildKey key, CallLane lane) {
        if (this.routes.holdsCalls()) {
            return new CallRoutes.Route.Held(
                    "this member is not in contact with the cluster yet, was paused or cut off, or cannot renew its lease");
        }
        CallRoutes.Route route = this.routes.find(key, lane.hint());
        MemberId owner = (route instanceof CallRoutes.Route.Unknown && !lane.isRedirected())
                ? this.routes.activatingMember(key) : null;
        return (owner != null) ? new CallRoutes.Route.To(owner) : route;
    }

    private void sendOrHold(ChildKey key, CallLane lane, long now) {
        switch (route(key, lane)) {
            case CallRoutes.Route.To to -> {
                this.registryLookups.remove(key);
                CallLane.Batch batch = lane.begin(to.member(), now);
                if (batch != null) {
                    this.sender.accept(batch);
                }
            }
            case CallRoutes.Route.Held held -> {
                lane.hold(held.reason(), now);
                if (EntityKeys.isEntity(key)) {
                    // A range may leave no record that would supersede a stale hint.
                    lane.expectAt(null);
                }
            }
            case CallRoutes.Route.Parked parked ->
                lane.removeQueued().forEach((call) -> call.fail(Reason.PARKED, parked.reason()));
            case CallRoutes.Route.Paused _ -> lane.removeQueued().forEach(OutgoingCall::failAsPaused);
            case CallRoutes.Route.Unknown _ when EntityKeys.isEntity(key) -> {
                lane.pause(now);
                activate(key, lane);
            }
            case CallRoutes.Route.Unknown _ -> queryRegistry(key, lane, now);
        }
    }

    /**
     * Request the activation of an entity, unless this member's previous request is still
     * in flight.
     */
    private void activate(ChildKey key, CallLane lane) {
        if (lane.beginActivation()) {
            this.routes.activate(key).whenComplete((claim, failure) -> {
                // After a failure, the calls stay queued, and sweep() requests the
                // activation again.
                lane.endActivation(claim, (failure != null) ? FailureText.withRoot(failure) : null);
                sendReady(key, lane);
            });
        }
    }

    private void queryRegistry(ChildKey key, CallLane lane, long now) {
        CompletableFuture<@Nullable ChildRecord> answer = this.registryLookups.computeIfAbsent(key,
                (unknownKey) -> this.routes.readRecord(unknownKey).toCompletableFuture());
        lane.hold("the child is not in this member's view, and the registry has not responded", now);
        if (!answer.isDone()) {
            return;
        }
        this.registryLookups.remove(key);
        if (answer.isCompletedExceptionally()) {
            return;
        }
        ChildRecord row = answer.join();
        if (row == null || row.isRemoved()) {
            String text = Ending.of(row)
                .map((ending) -> "the child has ended: " + ending.description())
                .orElse("there is no such child");
            lane.removeQueued().forEach((call) -> call.fail(Reason.UNKNOWN_CHILD, text));
        }
        else if (row.isPaused()) {
            lane.removeQueued().forEach(OutgoingCall::failAsPaused);
        }
        else {
            lane.expectAt(row.active().orElse(null));
        }
    }

    boolean isEmpty() {
        return this.lanes.isEmpty();
    }

    /**
     * Retry delayed calls, and fail those that have timed out or whose target is down.
     */
    void sweep() {
        long now = Time.nanos();
        boolean quorum = this.routes.hasQuorum();
        this.lanes.forEach((key, lane) -> {
            lane.abandonedByRejoining()
                .forEach((call) -> call.fail(Reason.MEMBER_GONE,
                        "this member was cut off from the member that the call was sent to; the call may or may not have been executed"));
            lane.abandoned(now)
                .forEach((call) -> call.fail(Reason.MEMBER_GONE,
                        "the member that received the call is down; the call may or may not have been executed"));
            lane.expired(now, quorum, this.routes::timeoutHint).forEach(OutgoingCall::complete);
            sendReady(key, lane);
            release(key);
        });
    }

    private void release(ChildKey key) {
        if (this.lanes.computeIfPresent(key, (k, lane) -> lane.isEmpty() ? null : lane) == null) {
            this.registryLookups.remove(key);
        }
    }

    /** Fail the calls that have not been sent, or that were returned. */
    void failQueued(RuntimeException reason) {
        this.lanes.values().forEach((lane) -> lane.removeQueued().forEach((call) -> call.end(reason)));
    }

    /** Fail all current and future calls, because the hub has stopped. */
    void failAll(RuntimeException reason) {
        this.ended = reason;
        this.lanes.values().forEach((lane) -> {
            lane.removeQueued().forEach((call) -> call.end(reason));
            lane.abandonAll().forEach(OutgoingCall::abandon);
        });
        this.lanes.clear();
    }

    @Override
    public void accepted(ChildKey key, long batch, boolean inTurn) {
        CallLane lane = this.lanes.get(key);
        if (lane != null) {
            lane.accepted(batch);
        }
    }

    /** Send the calls that were waiting for the previous batch to be acknowledged. */
    void resume(ChildKey key) {
        CallLane lane = this.lanes.get(key);
        if (lane != null) {
            sendReady(key, lane);
        }
    }

    @Override
    public void returned(ChildKey key, long batch, List<Long> numbers, @Nullable Claim holder, String reason) {
        CallLane lane = this.lanes.get(key);
        if (lane != null) {
            lane.returned(batch, numbers, holder, reason);
            if (holder == null && EntityKeys.isEntity(key) && lane.isBouncing()) {
                // Calls keep being returned, so request an activation. The entity's
                // range may have stopped without this member's view noticing.
                activate(key, lane);
            }
            sendReady(key, lane);
        }
    }

    @Override
    public void completed(ChildKey key, long number, CallResult outcome) {
        CallLane lane = this.lanes.get(key);
        if (lane != null) {
            OutgoingCall call = lane.completed(number);
            if (call != null) {
                call.complete(outcome);
            }
            sendReady(key, lane);
            release(key);
        }
    }

}
