package io.processhub.internal.child;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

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
import io.processhub.internal.state.Checkpoints;
import io.processhub.internal.state.HandoverSettings;
import io.processhub.internal.state.HandoverType;
import io.processhub.internal.state.SingleStateStore;
import io.processhub.internal.state.StateBytes;
import io.processhub.internal.state.StateKeeping;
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
 * One child without a hub, for tests: it lives and is called as it is in a hub, and
 * whoever holds it says what the hub would say. Arguments, states and calls are written
 * as for another member. May be used from any thread.
 */
public final class StandaloneChildRunner {

    private static final MemberId MEMBER = new MemberId("test");

    private static final long START = 1;

    private static final Type[] MESSAGE = { Object.class };

    private final ValueJson json;

    private final ChildKey key;

    private final HandoverType handover;

    private final StateBytes bytes;

    private final SingleStateStore states;

    private volatile boolean leaseLost;

    private final MonotonicClock clock = new MonotonicClock();

    private final Incarnation incarnation;

    private final AtomicLong calls = new AtomicLong();

    private final CompletableFuture<ExitReason> end = new CompletableFuture<>();

    private final CompletableFuture<@Nullable String> moved = new CompletableFuture<>();

    private volatile CompletableFuture<@Nullable Void> followed = new CompletableFuture<>();

    private Claim claim;

    /**
     * A child that has not begun.
     * @param spec what it may know of itself
     * @param child what is called
     * @param type the child's class, if {@code child} is a proxy of it
     * @param state with which it begins; null if there is none
     * @throws IllegalArgumentException if the arguments do not fit
     * @throws io.processhub.ChildStateException if the state cannot be written
     */
    public StandaloneChildRunner(ChildSpec spec, ChildProcess<?> child, Class<?> type, Role role,
            @Nullable Object state) {
        this(spec, child, type, role, state, List.of());
    }

    /**
     * A child that has not begun.
     * @param modules of the application, for its values
     */
    public StandaloneChildRunner(ChildSpec spec, ChildProcess<?> child, Class<?> type, Role role,
            @Nullable Object state, List<JacksonModule> modules) {
        this.json = ValueJson.of(modules);
        this.key = spec.key();
        this.handover = HandoverType.of(ResolvableType.forClass(type));
        LeaseEnd lease = new LeaseEnd(this.clock, false, Duration.ZERO);
        StateSerializer serializer = new JsonStateSerializer(this.json);
        this.bytes = new StateBytes(serializer, StateKeeping.DEFAULT_MAX_STATE_SIZE);
        this.states = new SingleStateStore((state != null)
                ? new StoredState(START, 0, 1, this.bytes.writeUnproven(this.key, state, this.handover.state()))
                : null);
        Checkpoints checkpoints = new Checkpoints(new StateKeeping(this.states, serializer,
                StateKeeping.DEFAULT_MAX_STATE_SIZE, HandoverSettings.DEFAULT));
        ResolvableType args = argsType(type, spec.args());
        ChildTypes types = new OneType(child, args, new ArgsJson(this.json));
        ChildHost host = new ChildHost("test", types, lease, checkpoints, StandaloneChildRunner::giveBack,
                ChildObserver.NONE, (key, theirs) -> {
                }, this::hear, (event) -> {
                }, new Roles(), new ShutdownFlag(), new ExecutionMonitor(ExecutionSettings.DEFAULT));
        this.claim = new Claim(MEMBER, 1, role, Claim.State.STARTING, 1, null);
        this.incarnation = new Incarnation(new Effect.StartChild(spec.args(types.encode(spec)), this.claim, START),
                host, new PrewarmedBeans(types, this.bytes, this::hear, host.monitor()), (_) -> true);
    }

    /** A function does not say what it takes. */
    private static ResolvableType argsType(Class<?> type, @Nullable Object args) {
        ResolvableType declared = ResolvableType.forClass(type).as(ChildProcess.class).getGeneric(0);
        return (declared.resolve() == null && args != null) ? ResolvableType.forClass(args.getClass()) : declared;
    }

    private static void giveBack(List<IncomingCall> calls) {
        calls.forEach((call) -> call.fail(Reason.CHILD_STOPPED, "it was stopped or has ended"));
    }

    private void hear(CoordinatorInput signal) {
        if (signal instanceof CoordinatorInput.ChildExited exited) {
            this.moved.complete(null);
            this.followed.complete(null);
            this.end.complete(exited.reason());
        }
        else if (signal instanceof CoordinatorInput.MoveRefused refused) {
            this.moved.complete(refused.reason());
        }
    }

    public void start() {
        this.incarnation.start();
    }

    /** Tells it to stop, without waiting. */
    public void stop() {
        this.incarnation.stop(true);
    }

    /** How it ends, when it has. */
    public CompletableFuture<ExitReason> end() {
        return this.end.copy();
    }

    /**
     * Tells it to pause so that it can move, and to hand over its state.
     * @return null when it has ended, or why it goes on
     */
    public CompletableFuture<@Nullable String> move() {
        this.incarnation.freezing().begin(new Effect.FreezeChild(this.key, 1, 1, true, false), () -> {
        });
        return this.moved.copy();
    }

    /**
     * Gives it another role, under a new epoch if it becomes active. The answer is
     * complete when it has the role, or has ended.
     */
    public synchronized CompletableFuture<@Nullable Void> follow(Role role) {
        if (role == this.claim.role()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<@Nullable Void> answer = new CompletableFuture<>();
        this.followed = answer;
        this.claim = new Claim(MEMBER, this.claim.epoch() + ((role == Role.ACTIVE) ? 1 : 0), role, Claim.State.RUNNING,
                1, null);
        this.incarnation.claim().follow(this.claim);
        return answer;
    }

    public Role role() {
        return this.incarnation.context().role();
    }

    /** It may not act from now on, and is not told. */
    public synchronized void loseLease() {
        this.leaseLost = true;
        // its own limit: for the lease of a member a child would wait a little
        this.incarnation.claim().limit(this.claim.epoch(), this.clock.instant());
    }

    /** Whether what it wants to keep is kept. */
    public boolean keepsStates() {
        return !this.leaseLost && role() == Role.ACTIVE;
    }

    /** The newest state that was written; null if none was. */
    public @Nullable Object state() {
        byte[] newest = this.states.bytes();
        return (newest != null) ? this.bytes.read(this.key, newest, this.handover.state()) : null;
    }

    /** A state as the next incarnation would get it. */
    public Object copy(Object state) {
        return this.bytes.read(this.key, this.bytes.write(this.key, state, this.handover.state()),
                this.handover.state());
    }

    public String stack() {
        return this.incarnation.stack();
    }

    /** Asks it as {@link io.processhub.ProcessHubOperations#ask} does. */
    @SuppressWarnings("unchecked")
    public <R extends @Nullable Object> CompletableFuture<R> ask(Object message, Class<R> reply, Duration timeout) {
        return (CompletableFuture<R>) call(this.key, new ChildClient.Signature(ChildMethods.RECEIVE, MESSAGE, reply),
                new Object[] { message }, timeout);
    }

    /** The child as an interface that its class implements. */
    public <T> T client(Class<T> api) {
        return ChildClient.of(api, this.key, null, this::call, this.json);
    }

    private CompletableFuture<@Nullable Object> call(ChildKey key, ChildClient.Signature method,
            @Nullable Object[] args, Duration timeout) {
        OutgoingCall call = new OutgoingCall(key, method.id(),
                new IncomingArguments.Written(this.json.writeAll(args, method.parameters()), this.json), method.reply(),
                System.nanoTime() + timeout.toNanos(), Runnable::run, Map.of());
        IncomingCall incoming = call.toLocal(MEMBER, this.calls.incrementAndGet(), 0, new OneReply(call));
        if (!this.incarnation.mailbox().offer(List.of(incoming))) {
            giveBack(List.of(incoming));
        }
        return call.future().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private record OneReply(OutgoingCall call) implements CallReplies {

        @Override
        public void taken(ChildKey key, long batch, boolean inTurn) {
        }

        @Override
        public void returned(ChildKey key, long batch, List<Long> numbers, @Nullable Claim holder, String reason) {
            this.call.fail(Reason.CHILD_STOPPED, reason);
        }

        @Override
        public void answered(ChildKey key, long number, CallResult outcome) {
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

    /** Whoever wants to know its role is told each. */
    private final class Roles implements RedundancyStrategy {

        @Override
        public int copies(int members) {
            return Math.min(2, members);
        }

        @Override
        public Role role(int owner) {
            return (owner == 0) ? Role.ACTIVE : Role.PASSIVE;
        }

        /** Asked when the child has another role. */
        @Override
        public boolean signals(Role role) {
            StandaloneChildRunner.this.followed.complete(null);
            return true;
        }

    }

}
