package io.processhub.internal.call;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.processhub.ChildCallException;
import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.ProcessHubException;
import io.processhub.internal.child.CallReplies;
import io.processhub.internal.child.CallResult;
import io.processhub.internal.child.ChildObserver;
import io.processhub.internal.child.IncomingArguments;
import io.processhub.internal.child.IncomingCall;
import io.processhub.internal.child.OutgoingCall;
import io.processhub.internal.protocol.CallMessage;
import io.processhub.internal.runtime.Cluster;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.FailureText;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.type.ChildClient;
import io.processhub.internal.type.ChildMethods;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import tools.jackson.core.JacksonException;

/** Calls from this member to children, and from all members to the children here. */
public final class HubCalls implements ChildClient.Caller {

    private static final Logger log = EscapingLogger.of(HubCalls.class);

    private static final long SWEEP_MILLIS = 20;

    private static final Duration CONTROL_TIMEOUT = Duration.ofSeconds(1);

    private static final Type[] MESSAGE = { Object.class };

    /** How long a state may be on its way to the copy of a child that stays. */
    private static final Duration MERGING = Duration.ofSeconds(30);

    private static final ChildClient.Signature MERGE = new ChildClient.Signature(ChildMethods.MERGE,
            new Type[] { byte[].class }, void.class);

    private final String hubId;

    private final ChildObserver observer;

    private final CallRoutes routes;

    private final Cluster cluster;

    private final Executor executor;

    private final Runnable gate;

    private final IncomingCalls incoming;

    private final CallLanes lanes;

    private final ReplicaCalls replicas;

    /** Batches of others that were taken, and may have no answer yet. */
    private final Queue<RemoteReplies> owing = new ConcurrentLinkedQueue<>();

    private final ScheduledThreadPoolExecutor sweeper;

    private final AtomicBoolean looking = new AtomicBoolean();

    /**
     * Calls of a hub that has not started yet.
     * @param executor runs what callers do with their results
     * @param gate throws if the hub takes no calls
     * @param observer watches the calls of this member
     * @param firstNumber calls and batches have greater numbers
     * @param maxPendingBytes the size of all calls from this member that may await a
     * response
     */
    public HubCalls(String hubId, CallRoutes routes, IncomingCalls incoming, Cluster cluster, Executor executor,
            Runnable gate, ChildObserver observer, long firstNumber, long maxPendingBytes) {
        this.hubId = hubId;
        this.observer = observer;
        this.routes = routes;
        this.incoming = incoming;
        this.cluster = cluster;
        this.executor = executor;
        this.gate = gate;
        this.lanes = new CallLanes(routes, this::hand, firstNumber, maxPendingBytes);
        this.replicas = new ReplicaCalls(routes::isHere, firstNumber);
        this.sweeper = new ScheduledThreadPoolExecutor(1, Threads.platform("processhub-" + hubId + "-calls"),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    /** There are calls to look at again soon. Nobody looks while there are none. */
    private void lookSoon() {
        if (!this.looking.getAndSet(true)) {
            this.sweeper.schedule(this::look, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void look() {
        this.looking.set(false);
        try {
            sweep();
        }
        catch (RuntimeException | Error ex) {
            log.error("calls to children could not be looked at; done again", ex);
        }
        if (!this.lanes.isEmpty() || !this.replicas.isEmpty() || !this.owing.isEmpty()) {
            lookSoon();
        }
    }

    private void sweep() {
        for (RemoteReplies replies = this.owing.poll(); replies != null; replies = this.owing.poll()) {
            replies.acknowledge();
        }
        this.lanes.sweep();
        this.replicas.sweep();
        this.incoming.forget();
    }

    public void failAll(ProcessHubException reason) {
        this.lanes.failAll(reason);
        this.replicas.failAll(reason);
    }

    public void close() {
        this.sweeper.shutdownNow();
    }

    /** Whoever waits for the answer to a call, or a batch, of this number. */
    private CallReplies waitingFor(long number) {
        return (number < 0) ? this.replicas : this.lanes;
    }

    private void hand(CallLane.Batch batch) {
        ChildKey key = batch.calls().values().iterator().next().key();
        CallReplies replies = waitingFor(batch.number());
        if (batch.target().equals(this.routes.self())) {
            List<IncomingCall> calls = new ArrayList<>(batch.calls().size());
            batch.calls()
                .forEach((number, call) -> calls.add(call.toLocal(this.routes.self(), number, batch.round(), replies)));
            this.incoming.receive(this.routes.self(), key, batch.number(), batch.round(), calls, replies);
        }
        else {
            send(key, batch);
        }
    }

    private void send(ChildKey key, CallLane.Batch batch) {
        String target = this.routes.node(batch.target());
        String here = this.routes.node(this.routes.self());
        if (target == null || here == null) {
            waitingFor(batch.number()).returned(key, batch.number(), List.copyOf(batch.calls().keySet()), null,
                    batch.target() + " is gone");
            return;
        }
        long now = System.nanoTime();
        List<CallMessage.Call> calls = new ArrayList<>(batch.calls().size());
        batch.calls().forEach((number, call) -> calls.add(call.toMessage(number, now)));
        this.cluster.send(target,
                new CallMessage.Calls(this.routes.self(), here, key, batch.number(), batch.round(), calls));
    }

    /** These calls have reached nobody: they are sent again. */
    public void undelivered(CallMessage.Calls calls) {
        waitingFor(calls.batch()).returned(calls.key(), calls.batch(),
                calls.calls().stream().map(CallMessage.Call::number).toList(), null,
                "the hub has left the member that had it");
    }

    /** Whether no member has sent calls for a while. */
    public boolean isQuiet() {
        return this.incoming.isQuiet();
    }

    /** Takes a message of another member. */
    public void receive(CallMessage message) {
        switch (message) {
            case CallMessage.Calls calls -> {
                this.incoming.receive(calls,
                        new RemoteReplies(new Sender(calls.replyTo()), this.owing, this.incoming.json()));
                lookSoon();
            }
            case CallMessage.Taken taken -> {
                this.lanes.taken(taken.key(), taken.batch(), true);
                this.lanes.resume(taken.key());
            }
            case CallMessage.Returned returned -> waitingFor(returned.numbers().getFirst()).returned(returned.key(),
                    returned.batch(), returned.numbers(), returned.holder(), returned.reason());
            case CallMessage.Answered answered ->
                waitingFor(answered.number()).answered(answered.key(), answered.number(), outcome(answered));
        }
    }

    private static CallResult outcome(CallMessage.Answered answered) {
        CallMessage.Failure failure = answered.failure();
        return (failure != null) ? new CallResult.Failed(failure)
                : new CallResult.Written((answered.value() != null) ? answered.value() : "null");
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

    /**
     * Asks each replica, in whatever role, as far as this member knows where they are.
     */
    public <R extends @Nullable Object> Map<MemberId, CompletableFuture<R>> askAll(ChildKey key, Object message,
            Class<R> reply, Duration timeout) {
        this.gate.run();
        Map<MemberId, CompletableFuture<R>> answers = new LinkedHashMap<>();
        for (MemberId member : this.routes.replicas(key)) {
            @SuppressWarnings("unchecked")
            CompletableFuture<R> answer = (CompletableFuture<R>) call(key, message(reply), new Object[] { message },
                    timeout, member.equals(this.routes.self()), member,
                    (call) -> hand(this.replicas.add(member, call)));
            answers.put(member, answer);
        }
        return Collections.unmodifiableMap(answers);
    }

    /**
     * Offers the state of a child that ran twice to the copy that stays. Does not wait.
     */
    public void merge(ChildKey key, byte[] state) {
        call(key, MERGE, new Object[] { state }, MERGING).whenComplete((merged, failure) -> {
            if (failure != null) {
                log.warn("child {}: what its copy here knew was not merged: {}", key, FailureText.of(failure));
            }
        });
    }

    @Override
    public CompletableFuture<@Nullable Object> call(ChildKey key, ChildClient.Signature method, @Nullable Object[] args,
            Duration timeout) {
        this.gate.run();
        return call(key, method, args, timeout, this.routes.isNear(key), null, this.lanes::add);
    }

    private CompletableFuture<@Nullable Object> call(ChildKey key, ChildClient.Signature method,
            @Nullable Object[] args, Duration timeout, boolean near, @Nullable MemberId replica,
            Consumer<OutgoingCall> way) {
        try {
            IncomingArguments copied = (method == MERGE)
                    ? IncomingArguments.ofState(args, method.parameters(), this.incoming.json())
                    : IncomingArguments.of(args, method.parameters(), this.incoming.json(), near);
            ChildObserver.Sending sending = this.observer.send(this.hubId, key, method.id());
            OutgoingCall call = new OutgoingCall(key, method.id(), copied, method.reply(),
                    System.nanoTime() + timeout.toNanos(), this.executor,
                    (sending == null) ? Map.of() : sending.context());
            call.trackIfMadeByChild((control, context) -> sendControl(key, replica, control, context));
            if (sending != null) {
                call.future().whenComplete((answer, failure) -> sending.ending().end(failure));
            }
            way.accept(call);
            lookSoon();
            return call.future();
        }
        catch (JacksonException ex) {
            return CompletableFuture.failedFuture(new ChildCallException(key, Reason.NOT_SERIALIZABLE,
                    "child '" + key + "': the arguments cannot travel as JSON: " + ex.getOriginalMessage(), null));
        }
    }

    /**
     * Send a message of the deadlock detection past the lane and the mailbox of a child.
     * @param replica the member to send it to; null for the active replica
     */
    private void sendControl(ChildKey key, @Nullable MemberId replica, String method, Map<String, String> context) {
        MemberId target = (replica == null && this.routes.find(key, null) instanceof CallRoutes.Route.To to)
                ? to.member() : replica;
        if (target != null) {
            IncomingArguments none = new IncomingArguments.Written("[]", this.incoming.json());
            hand(this.replicas.add(target, new OutgoingCall(key, method, none, void.class,
                    System.nanoTime() + CONTROL_TIMEOUT.toNanos(), (_) -> {
                        // Its result is of no interest; a lost probe is repeated.
                    }, context)));
            lookSoon();
        }
    }

    /** Sends to a node; those for the same node are equal. */
    private final class Sender implements Consumer<CallMessage> {

        private final String node;

        Sender(String node) {
            this.node = node;
        }

        @Override
        public void accept(CallMessage message) {
            HubCalls.this.cluster.send(this.node, message);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Sender sender && sender.node.equals(this.node);
        }

        @Override
        public int hashCode() {
            return this.node.hashCode();
        }

    }

}
