package io.processhub.internal.child;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.processhub.CallOptions;
import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Json;
import io.processhub.MemberId;
import io.processhub.RedundancyStrategy;
import io.processhub.Role;
import io.processhub.StateSerializer;
import io.processhub.internal.json.JsonStateSerializer;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.runtime.MonotonicClock;
import io.processhub.internal.runtime.StateEnvelope;
import io.processhub.internal.state.Checkpoints;
import io.processhub.internal.state.HandoverSettings;
import io.processhub.internal.state.HandoverType;
import io.processhub.internal.state.SingleStateStore;
import io.processhub.internal.state.StateCodec;
import io.processhub.internal.state.StateSettings;
import io.processhub.internal.type.ArgsJson;
import io.processhub.internal.type.ChildClient;
import io.processhub.internal.type.ChildMethods;
import io.processhub.internal.type.ChildTypes;
import io.processhub.restart.ExitReason;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JacksonModule;

import org.springframework.core.ResolvableType;

/**
 * Runs one child without a hub, for tests. The child has the same lifecycle and call
 * handling as in a hub, while the test takes the place of the coordinator. Arguments,
 * state and calls are serialized as if for another member. This class is thread-safe.
 */
public final class StandaloneChildRunner {

    private static final MemberId MEMBER = new MemberId("test");

    private static final long START = 1;

    private static final Type[] MESSAGE = { Object.class };

    private final ValueJson json;

    private final ChildKey key;

    private final HandoverType handover;

    private final StateCodec bytes;

    private final SingleStateStore states;

    private volatile boolean leaseLost;

    private final MonotonicClock clock = new MonotonicClock();

    private final Incarnation incarnation;

    private final AtomicLong calls = new AtomicLong();

    private final CompletableFuture<ExitReason> end = new CompletableFuture<>();

    private final CompletableFuture<@Nullable String> moved = new CompletableFuture<>();

    private volatile CompletableFuture<@Nullable Void> roleChanged = new CompletableFuture<>();

    private Claim claim;

    /**
     * Create a runner for a child that has not started yet.
     * @param spec the spec that the child's context exposes
     * @param child the instance to run and call
     * @param type the child's class, which differs from that of {@code child} for a proxy
     * @param state the initial state, or {@code null} if there is none
     * @throws IllegalArgumentException if the arguments do not match the child's type
     * @throws io.processhub.ChildStateException if the state cannot be serialized
     */
    public StandaloneChildRunner(ChildSpec spec, ChildProcess<?> child, Class<?> type, Role role,
            @Nullable Object state) {
        this(spec, child, type, role, state, List.of());
    }

    /**
     * Create a runner for a child that has not started yet.
     * @param modules the application's Jackson modules
     */
    public StandaloneChildRunner(ChildSpec spec, ChildProcess<?> child, Class<?> type, Role role,
            @Nullable Object state, List<JacksonModule> modules) {
        this.json = ValueJson.of(modules);
        this.key = spec.key();
        this.handover = HandoverType.of(ResolvableType.forClass(type));
        LeaseDeadline lease = new LeaseDeadline(this.clock, false, Duration.ZERO);
        StateSerializer serializer = new JsonStateSerializer(this.json);
        this.bytes = new StateCodec(serializer, StateSettings.DEFAULT_MAX_STATE_SIZE);
        this.states = new SingleStateStore((state != null)
                ? new StoredState(START, 0, 1, this.bytes.writeUnverified(this.key, state, this.handover.state()))
                : null);
        Checkpoints checkpoints = new Checkpoints(new StateSettings(this.states, serializer,
                StateSettings.DEFAULT_MAX_STATE_SIZE, HandoverSettings.DEFAULT));
        ResolvableType args = argsType(type, spec.args());
        ChildTypes types = new OneType(child, args, new ArgsJson(this.json));
        ChildHost host = new ChildHost("test", types, lease, checkpoints, StandaloneChildRunner::failStopped,
                ChildObserver.NONE, (key, theirs) -> {
                }, this::onSignal, (event) -> {
                }, new Roles(), new ShutdownFlag(), new ExecutionMonitor(ExecutionSettings.DEFAULT),
                new ChildTimers(checkpoints.entities()), () -> true);
        this.claim = new Claim(MEMBER, 1, role, Claim.State.STARTING, 1, null);
        this.incarnation = new Incarnation(new Effect.StartChild(spec.args(types.encode(spec)), this.claim, START),
                host, new PrewarmedBeans(types, this.bytes, this::onSignal, host.monitor()), (_) -> true);
    }

    /**
     * Resolve the argument type. A lambda does not declare it, so the class of the actual
     * arguments is used instead.
     */
    private static ResolvableType argsType(Class<?> type, @Nullable Object args) {
        ResolvableType declared = ResolvableType.forClass(type).as(ChildProcess.class).getGeneric(0);
        return (declared.resolve() == null && args != null) ? ResolvableType.forClass(args.getClass()) : declared;
    }

    private static void failStopped(List<IncomingCall> calls) {
        calls.forEach((call) -> call.fail(Reason.CHILD_STOPPED, "the child was stopped or has ended"));
    }

    private void onSignal(CoordinatorInput signal) {
        if (signal instanceof CoordinatorInput.ChildExited exited) {
            this.moved.complete(null);
            this.roleChanged.complete(null);
            this.end.complete(exited.reason());
        }
        else if (signal instanceof CoordinatorInput.MoveRejected refused) {
            this.moved.complete(refused.reason());
        }
    }

    public void start() {
        this.incarnation.start();
    }

    /** Request an orderly stop without waiting for the child to end. */
    public void stop() {
        this.incarnation.stop(true);
    }

    /** Return a future that completes with the exit reason. */
    public CompletableFuture<ExitReason> end() {
        return this.end.copy();
    }

    /**
     * Pause the child and hand over its state, as for a move.
     * @return a future that completes with {@code null} when the child has ended, or with
     * the reason why it keeps running
     */
    public CompletableFuture<@Nullable String> move() {
        this.incarnation.freezing().begin(new Effect.FreezeChild(this.key, 1, 1, true, false), () -> {
        });
        return this.moved.copy();
    }

    /**
     * Change the child's role. A promotion increments the epoch.
     * @return a future that completes when the child has the role or has ended
     */
    public synchronized CompletableFuture<@Nullable Void> changeRole(Role role) {
        if (role == this.claim.role()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<@Nullable Void> answer = new CompletableFuture<>();
        this.roleChanged = answer;
        this.claim = new Claim(MEMBER, this.claim.epoch() + ((role == Role.ACTIVE) ? 1 : 0), role, Claim.State.RUNNING,
                1, null);
        this.incarnation.claim().changeClaim(this.claim);
        return answer;
    }

    public Role role() {
        return this.incarnation.context().role();
    }

    /** Expire the child's lease without interrupting the child. */
    public synchronized void loseLease() {
        this.leaseLost = true;
        // Expire the child's own deadline instead of the member's lease. If the member's
        // lease expired, the child would wait for a renewal.
        this.incarnation.claim().limit(this.claim.epoch(), this.clock.instant());
    }

    /** Return whether the child's checkpoints are currently persisted. */
    public boolean persistsState() {
        return !this.leaseLost && role() == Role.ACTIVE;
    }

    /** Return the latest persisted state, or {@code null} if there is none. */
    public @Nullable Object state() {
        byte[] newest = StateEnvelope.decode(this.states.bytes()).state();
        return (newest != null) ? this.bytes.read(this.key, newest, this.handover.state()) : null;
    }

    /** Serialize and deserialize a state, to obtain it as the next incarnation would. */
    public Object copy(Object state) {
        return this.bytes.read(this.key, this.bytes.write(this.key, state, this.handover.state()),
                this.handover.state());
    }

    public String stack() {
        return this.incarnation.stack();
    }

    /**
     * Send a message to the child, like {@link io.processhub.ProcessHubOperations#ask}.
     */
    @SuppressWarnings("unchecked")
    public <R extends @Nullable Object> CompletableFuture<R> ask(Object message, Class<R> reply, Duration timeout) {
        return (CompletableFuture<R>) call(this.key, new ChildClient.Signature(ChildMethods.RECEIVE, MESSAGE, reply),
                new Object[] { message }, timeout);
    }

    /** Return a client proxy for an interface that the child implements. */
    public <T> T client(Class<T> api) {
        return ChildClient.of(api, this.key, CallOptions.defaults(), this::call, this.json);
    }

    private CompletableFuture<@Nullable Object> call(ChildKey key, ChildClient.Signature method,
            @Nullable Object[] args, Duration timeout) {
        OutgoingCall call = new OutgoingCall(key, method.id(),
                new IncomingArguments.Serialized(this.json.writeAll(args, method.parameters()), this.json),
                method.reply(), System.nanoTime() + timeout.toNanos(), Runnable::run, Map.of());
        IncomingCall incoming = call.toLocal(MEMBER, this.calls.incrementAndGet(), 0, new OneReply(call));
        if (!this.incarnation.mailbox().offer(List.of(incoming))) {
            failStopped(List.of(incoming));
        }
        return call.future().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private record OneReply(OutgoingCall call) implements CallReplies {

        @Override
        public void accepted(ChildKey key, long batch, boolean inTurn) {
        }

        @Override
        public void returned(ChildKey key, long batch, List<Long> numbers, @Nullable Claim holder, String reason) {
            this.call.fail(Reason.CHILD_STOPPED, reason);
        }

        @Override
        public void completed(ChildKey key, long number, CallResult outcome) {
            this.call.complete(outcome);
        }

    }

    private record OneType(ChildProcess<?> child, ResolvableType args, ArgsJson format) implements ChildTypes {

        @Override
        public List<String> names() {
            return List.of();
        }

        @Override
        public Json encode(ChildSpec spec) {
            return this.format.encode(spec.args(), this.args);
        }

        @Override
        @SuppressWarnings("unchecked")
        public Instance create(ChildSpec spec) {
            Object decoded = this.format.decode(encode(spec), this.args);
            return new Instance() {

                @Override
                public ChildProcess<@Nullable Object> process() {
                    return (ChildProcess<@Nullable Object>) OneType.this.child;
                }

                @Override
                public @Nullable Object args() {
                    return decoded;
                }

                @Override
                public void destroy() {
                }

            };
        }

    }

    /** A strategy that notifies a role-aware child of every role. */
    private final class Roles implements RedundancyStrategy {

        @Override
        public int copies(int members) {
            return Math.min(2, members);
        }

        @Override
        public Role role(int owner) {
            return (owner == 0) ? Role.ACTIVE : Role.PASSIVE;
        }

        /**
         * Complete the future of {@link #changeRole}. This method is called whenever the
         * child's role has changed.
         */
        @Override
        public boolean signals(Role role) {
            StandaloneChildRunner.this.roleChanged.complete(null);
            return true;
        }

    }

}
