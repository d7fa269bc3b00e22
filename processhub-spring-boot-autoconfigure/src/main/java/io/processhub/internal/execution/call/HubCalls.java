package io.processhub.internal.execution.call;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.processhub.ChildCallException;
import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.HubNotRunningException;
import io.processhub.MemberId;
import io.processhub.NoQuorumException;
import io.processhub.ProcessHubException;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.protocol.CallMessage;
import io.processhub.internal.execution.mailbox.CallReplies;
import io.processhub.internal.execution.mailbox.CallResult;
import io.processhub.internal.execution.mailbox.ChildObserver;
import io.processhub.internal.execution.mailbox.HubCommand;
import io.processhub.internal.execution.mailbox.IdempotencyKey;
import io.processhub.internal.execution.mailbox.IncomingArguments;
import io.processhub.internal.execution.mailbox.IncomingCall;
import io.processhub.internal.execution.mailbox.OutgoingCall;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.execution.type.ChildClient;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import tools.jackson.core.JacksonException;

/**
 * The entry point for a hub's calls: sends this member's calls to children, and receives
 * other members' calls to local children.
 */
public final class HubCalls implements ChildClient.Caller {

    private static final Logger log = EscapingLogger.of(HubCalls.class);

    private static final Duration CONTROL_TIMEOUT = Duration.ofSeconds(1);

    private static final Type[] MESSAGE = { Object.class };

    /**
     * The timeout for merging the state of a child's stopped copy into the copy that
     * keeps running.
     */
    private static final Duration MERGE_TIMEOUT = Duration.ofSeconds(30);

    private static final ChildClient.Signature MERGE = HubCommand.MERGE.signature(void.class, byte[].class, Long.class,
            Integer.class);

    private final String hubId;

    private final ChildObserver observer;

    private final CallRoutes routes;

    private final Cluster cluster;

    private final Executor executor;

    private final Runnable gate;

    private final ValueJson json;

    private volatile @Nullable IncomingCalls incoming;

    private final CallLanes lanes;

    private final ReplicaCalls replicas;

    /**
     * Batches from other members that were accepted and may still need an acknowledgment.
     */
    private final Queue<RemoteReplies> pendingAcks = new ConcurrentLinkedQueue<>();

    private final Job job = Job.onDemand(Duration.ofMillis(20), "process the pending calls", this::sweep);

    /**
     * Create an instance for a hub that has not started yet.
     * @param executor runs the callers' completion callbacks
     * @param gate throws an exception if the hub does not accept calls
     * @param observer observes this member's outgoing calls
     * @param firstNumber the exclusive lower bound for call and batch numbers
     * @param maxPendingBytes the maximum total size of the outgoing calls that await a
     * response
     */
    public HubCalls(String hubId, CallRoutes routes, ValueJson json, Cluster cluster, Executor executor, Runnable gate,
            ChildObserver observer, long firstNumber, long maxPendingBytes) {
        this.hubId = hubId;
        this.observer = observer;
        this.routes = routes;
        this.json = json;
        this.cluster = cluster;
        this.executor = executor;
        this.gate = gate;
        this.lanes = new CallLanes(routes, this::dispatch, firstNumber, maxPendingBytes);
        this.replicas = new ReplicaCalls(routes, this::dispatch, firstNumber);
    }

    /**
     * Register the receiver of the calls to this member's children, before the hub
     * starts.
     */
    public void deliverTo(IncomingCalls receiver) {
        this.incoming = receiver;
    }

    private IncomingCalls incoming() {
        return Objects.requireNonNull(this.incoming);
    }

    public Job job() {
        return this.job;
    }

    /** Retry, time out or acknowledge calls, and return whether any are pending. */
    private boolean sweep() {
        for (RemoteReplies replies = this.pendingAcks.poll(); replies != null; replies = this.pendingAcks.poll()) {
            replies.acknowledge();
        }
        this.lanes.sweep();
        failUndeliverableCalls();
        this.replicas.sweep();
        incoming().evictBarriers();
        return !this.lanes.isEmpty() || !this.replicas.isEmpty() || !this.pendingAcks.isEmpty();
    }

    /**
     * Fail the waiting calls once all members are leaving. Their callers would otherwise
     * delay the shutdown until the calls time out.
     */
    private void failUndeliverableCalls() {
        try {
            this.gate.run();
        }
        catch (HubNotRunningException ex) {
            this.lanes.failQueued(ex);
        }
        catch (NoQuorumException ex) {
            // The quorum may return before the calls time out.
        }
    }

    public void failAll(ProcessHubException reason) {
        this.lanes.failAll(reason);
        this.replicas.failAll();
    }

    /**
     * Return the object that tracks the given call or batch. Negative numbers belong to
     * calls to a specific replica.
     */
    private CallReplies repliesFor(long number) {
        return (number < 0) ? this.replicas : this.lanes;
    }

    private void dispatch(CallLane.Batch batch) {
        ChildKey key = batch.calls().values().iterator().next().key();
        CallReplies replies = repliesFor(batch.number());
        if (batch.target().equals(this.routes.self())) {
            List<IncomingCall> calls = new ArrayList<>(batch.calls().size());
            batch.calls()
                .forEach((number, call) -> calls.add(call.toLocal(this.routes.self(), number, batch.round(), replies)));
            incoming().receive(this.routes.self(), key, batch.number(), batch.round(), calls, replies);
        }
        else {
            send(key, batch);
        }
    }

    private void send(ChildKey key, CallLane.Batch batch) {
        String target = this.routes.node(batch.target());
        String here = this.routes.node(this.routes.self());
        if (target == null || here == null) {
            repliesFor(batch.number()).returned(key, batch.number(), List.copyOf(batch.calls().keySet()), null,
                    batch.target() + " is down");
            return;
        }
        long now = Time.nanos();
        List<CallMessage.Call> calls = new ArrayList<>(batch.calls().size());
        batch.calls().forEach((number, call) -> calls.add(call.toMessage(number, now)));
        this.cluster.send(target,
                new CallMessage.Calls(this.routes.self(), here, key, batch.number(), batch.round(), calls));
    }

    /**
     * Handle calls that could not be delivered as if the target had returned them, so
     * that they are retried.
     */
    public void undelivered(CallMessage.Calls calls) {
        repliesFor(calls.batch()).returned(calls.key(), calls.batch(),
                calls.calls().stream().map(CallMessage.Call::number).toList(), null,
                "the hub is no longer running on the child's previous member");
    }

    /** Handle a call message from another member. */
    public void receive(CallMessage message) {
        switch (message) {
            case CallMessage.Calls calls -> incoming().receive(calls,
                    new RemoteReplies(new Sender(this.cluster, calls.replyTo()), this::acknowledgeSoon, this.json));
            case CallMessage.Taken taken -> {
                this.lanes.accepted(taken.key(), taken.batch(), true);
                this.lanes.resume(taken.key());
            }
            case CallMessage.Returned returned -> repliesFor(returned.numbers().getFirst()).returned(returned.key(),
                    returned.batch(), returned.numbers(), returned.holder(), returned.reason());
            case CallMessage.CallResponse answered ->
                repliesFor(answered.number()).completed(answered.key(), answered.number(), outcome(answered));
        }
    }

    private void acknowledgeSoon(RemoteReplies replies) {
        this.pendingAcks.add(replies);
        this.job.wake();
    }

    private static CallResult outcome(CallMessage.CallResponse answered) {
        CallMessage.Failure failure = answered.failure();
        return (failure != null) ? new CallResult.Failed(failure)
                : new CallResult.Serialized((answered.value() != null) ? answered.value() : "null");
    }

    public <R extends @Nullable Object> CompletableFuture<R> ask(ChildKey key, Object message, Class<R> reply,
            Duration timeout) {
        @SuppressWarnings("unchecked")
        CompletableFuture<R> answer = (CompletableFuture<R>) call(key, message(reply), new Object[] { message },
                timeout);
        return answer;
    }

    private static ChildClient.Signature message(Type reply) {
        return new ChildClient.Signature(ChildMethods.RECEIVE, MESSAGE, reply);
    }

    /** Send a message to every replica in the local view, regardless of its role. */
    public <R extends @Nullable Object> Map<MemberId, CompletableFuture<R>> askAll(ChildKey key, Object message,
            Class<R> reply, Duration timeout) {
        this.gate.run();
        Map<MemberId, CompletableFuture<R>> answers = new LinkedHashMap<>();
        for (MemberId member : this.routes.replicas(key)) {
            @SuppressWarnings("unchecked")
            CompletableFuture<R> answer = (CompletableFuture<R>) call(key, message(reply), new Object[] { message },
                    timeout, member.equals(this.routes.self()), member, null,
                    (call) -> this.replicas.add(member, call));
            answers.put(member, answer);
        }
        return Collections.unmodifiableMap(answers);
    }

    /**
     * Send the state of a child's stopped copy to the copy that keeps running, which
     * merges it. The origin and the cluster identify its history. Does not block.
     */
    public void merge(ChildKey key, byte[] state, long origin, int cluster) {
        call(key, MERGE, new Object[] { state, origin, cluster }, MERGE_TIMEOUT).whenComplete((merged, failure) -> {
            if (failure != null) {
                log.warn(
                        "Failed to merge the state of the duplicate instance of child {} within {} s; its state is lost: {}",
                        key, MERGE_TIMEOUT.toSeconds(), FailureText.of(failure));
            }
        });
    }

    @Override
    public CompletableFuture<@Nullable Object> call(ChildKey key, ChildClient.Signature method, @Nullable Object[] args,
            Duration timeout) {
        return call(key, method, args, timeout, null);
    }

    /**
     * Make a call, and retry it while its outcome is unknown if it has an idempotency
     * key.
     */
    public CompletableFuture<@Nullable Object> call(ChildKey key, ChildClient.Signature method, @Nullable Object[] args,
            Duration timeout, @Nullable String idempotencyKey) {
        return call(key, method, args, timeout, idempotencyKey, this.lanes::add);
    }

    /**
     * Make a call without arguments, but send it only after a condition has been met. It
     * has the current thread's context, and takes part in that thread's deadlock
     * detection.
     * @param condition must complete within about the timeout; its failure fails the call
     * @param sent is completed once no later call can overtake this one
     */
    public CompletableFuture<@Nullable Object> callAfter(Supplier<CompletableFuture<Void>> condition,
            CompletableFuture<Void> sent, ChildKey key, ChildClient.Signature method, Duration timeout) {
        return call(key, method, new Object[0], timeout, null, (call) -> condition.get().whenComplete((_, failure) -> {
            if (failure != null) {
                call.future().completeExceptionally(failure);
            }
            else {
                this.lanes.add(call);
                this.job.wake();
                sent.complete(null);
            }
        }));
    }

    private CompletableFuture<@Nullable Object> call(ChildKey key, ChildClient.Signature method,
            @Nullable Object[] args, Duration timeout, @Nullable String idempotencyKey, Consumer<OutgoingCall> way) {
        this.gate.run();
        String problem = (method != MERGE) ? this.routes.findEncodingProblem(key) : null;
        if (problem != null) {
            return CompletableFuture.failedFuture(new ChildCallException(key, Reason.NOT_SERIALIZABLE,
                    "child '" + key + "': the ID is invalid, because " + problem, null, true, false));
        }
        return call(key, method, args, timeout, this.routes.isLocal(key), null, idempotencyKey, way);
    }

    private CompletableFuture<@Nullable Object> call(ChildKey key, ChildClient.Signature method,
            @Nullable Object[] args, Duration timeout, boolean near, @Nullable MemberId replica,
            @Nullable String idempotencyKey, Consumer<OutgoingCall> way) {
        CurrentWork.requireCommitted();
        try {
            IncomingArguments copied = (method == MERGE)
                    ? IncomingArguments.ofState(args, method.parameters(), this.json)
                    : IncomingArguments.of(args, method.parameters(), this.json, near);
            ChildObserver.ObservedCall sending = this.observer.send(this.hubId, key, method.id());
            Map<String, String> context = (sending == null) ? Map.of() : sending.context();
            long deadline = Time.after(timeout);
            Function<Map<String, String>, CompletableFuture<@Nullable Object>> send = (entries) -> {
                OutgoingCall call = new OutgoingCall(key, method.id(), copied, method.reply(), deadline, this.executor,
                        entries);
                call.expect(method.exceptions());
                call.trackIfMadeByChild((control, probe) -> sendControl(key, replica, control, probe));
                way.accept(call);
                this.job.wake();
                return call.future();
            };
            CompletableFuture<@Nullable Object> result = (idempotencyKey == null) ? send.apply(context)
                    : context.containsKey(CallerAuthentication.LOST) ? rejectKeyWithoutUser(key)
                            : new CallRetries(deadline, (attempt) -> send.apply(attempt.addTo(context)))
                                .start(IdempotencyKey.of(method.id(), idempotencyKey,
                                        context.getOrDefault(CallerAuthentication.NAME, "")));
            if (sending != null) {
                OutgoingCall.observe(result, sending.ending());
            }
            return result;
        }
        catch (JacksonException ex) {
            return CompletableFuture.failedFuture(new ChildCallException(key, Reason.NOT_SERIALIZABLE,
                    "child '" + key + "': the arguments cannot be sent as JSON: " + ex.getOriginalMessage(), null, true,
                    false));
        }
    }

    private static CompletableFuture<@Nullable Object> rejectKeyWithoutUser(ChildKey key) {
        return CompletableFuture.failedFuture(new ChildCallException(key, Reason.NOT_SUPPORTED, "child '" + key
                + "': the call was not executed, because its coroutine may have lost the authentication, so different users"
                + " could share its idempotency key. The coroutine needs Spring's PropagationContextElement: on Spring MVC,"
                + " add spring-boot-reactor and io.micrometer:context-propagation, and set"
                + " spring.reactor.context-propagation=auto", null, true, false));
    }

    /**
     * Send a deadlock detection message, bypassing the call queues on both members.
     * @param replica the target member, or {@code null} to use the member of the active
     * replica
     */
    private void sendControl(ChildKey key, @Nullable MemberId replica, String method, Map<String, String> context) {
        MemberId target = (replica == null && this.routes.find(key, null) instanceof CallRoutes.Route.To to)
                ? to.member() : replica;
        if (target != null) {
            IncomingArguments none = new IncomingArguments.Serialized("[]", this.json);
            this.replicas.add(target,
                    new OutgoingCall(key, method, none, void.class, Time.after(CONTROL_TIMEOUT), (_) -> {
                        // Ignore the result, because a lost probe is sent again.
                    }, context));
            this.job.wake();
        }
    }

    /**
     * Sends messages to one member. Two senders for the same member are equal, so that
     * returned calls can be grouped by caller.
     */
    private static final class Sender implements Consumer<CallMessage> {

        private final Cluster cluster;

        private final String node;

        Sender(Cluster cluster, String node) {
            this.cluster = cluster;
            this.node = node;
        }

        @Override
        public void accept(CallMessage message) {
            this.cluster.send(this.node, message);
        }

    }

}
