package io.processhub.internal.spring.test;

import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import io.processhub.CallOptions;
import io.processhub.ChildCallException.Reason;
import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Json;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.StateSerializer;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.execution.child.ChildHost;
import io.processhub.internal.execution.child.Incarnation;
import io.processhub.internal.execution.child.LeaseDeadline;
import io.processhub.internal.execution.child.PrewarmedBeans;
import io.processhub.internal.execution.entity.AlarmTimer;
import io.processhub.internal.execution.entity.Passivation;
import io.processhub.internal.execution.handover.HandoverType;
import io.processhub.internal.execution.mailbox.CallReplies;
import io.processhub.internal.execution.mailbox.CallResult;
import io.processhub.internal.execution.mailbox.Cancellation;
import io.processhub.internal.execution.mailbox.HubCommand;
import io.processhub.internal.execution.mailbox.IdempotencyKey;
import io.processhub.internal.execution.mailbox.IncomingArguments;
import io.processhub.internal.execution.mailbox.IncomingCall;
import io.processhub.internal.execution.mailbox.MailboxWork;
import io.processhub.internal.execution.mailbox.MessageAttempt;
import io.processhub.internal.execution.mailbox.OutgoingCall;
import io.processhub.internal.execution.progress.WorkHandle;
import io.processhub.internal.execution.transaction.MessageOutbox;
import io.processhub.internal.execution.type.ArgsJson;
import io.processhub.internal.execution.type.ChildClient;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.execution.type.EarlyContext;
import io.processhub.internal.execution.type.InjectedState;
import io.processhub.internal.feature.message.MessageEncoder;
import io.processhub.internal.storage.state.Checkpoints;
import io.processhub.internal.storage.state.EntitySettings;
import io.processhub.internal.storage.state.HandoverSettings;
import io.processhub.internal.storage.state.MessageSettings;
import io.processhub.internal.storage.state.StateCodec;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.storage.store.StateEnvelope;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.MonotonicClock;
import io.processhub.internal.support.time.Time;
import io.processhub.redundancy.Replication;
import io.processhub.restart.ExitReason;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JacksonModule;

import org.springframework.context.annotation.Bean;
import org.springframework.core.ResolvableType;

/**
 * Runs one child without a hub, for tests. The child has the same lifecycle and call
 * handling as in a hub, while the test takes the place of the coordinator. Arguments,
 * state and calls are serialized as if for another member. An entity gets a new
 * incarnation for each activation; any other child has only one. Alarms and idle timeouts
 * take effect only through {@link #runDueTimer()}. This class is thread-safe.
 */
public final class StandaloneChildRunner {

    private static final MemberId MEMBER = new MemberId("test");

    private static final long START = 1;

    private static final Type[] MESSAGE = { Object.class };

    /** Only the active replica has state, and the child is notified of every role. */
    private static final Replication ROLES = new Replication(new Replication.Factor(2),
            Replication.Model.ACTIVE_PASSIVE, Replication.Signal.ALL);

    private final ValueJson json;

    private final ChildKey key;

    private final Type stateType;

    private final StateCodec bytes;

    private final SingleStateStore states;

    private volatile boolean leaseLost;

    private final MonotonicClock clock = new MonotonicClock();

    private final Bean bean;

    private final ChildSpec spec;

    private final ChildHost host;

    private final AtomicLong calls = new AtomicLong();

    private final Queue<Optional<Json>> progress = new ConcurrentLinkedQueue<>();

    private final CompletableFuture<ExitReason> end = new CompletableFuture<>();

    /** The calls that wait for the next activation of an entity. */
    private final List<MailboxWork> waiting = new ArrayList<>();

    /** The latest incarnation, or null if an entity has never been activated. */
    private volatile @Nullable Run run;

    private boolean stopped;

    private Claim claim;

    /**
     * Describes the child's bean.
     *
     * @param type its class, which differs from that of the instance for a proxy
     * @param constructor returns the instance for an incarnation
     * @param decorator wraps the context that the constructor's parameter delegates to
     * @param idleTimeout the idle timeout of an entity, otherwise null
     */
    public record Bean(Class<?> type, Function<ChildContext<@Nullable Object>, ?> constructor,
            UnaryOperator<ChildContext<@Nullable Object>> decorator, @Nullable Duration idleTimeout) {

        @Nullable Type ownedType() {
            return InjectedState.declaredBy(ResolvableType.forClass(this.type), null);
        }

        /** Describe an existing instance. */
        public static Bean of(ChildProcess<?> child, Class<?> type) {
            return new Bean(type, (_) -> child, UnaryOperator.identity(), null);
        }

    }

    /** An initial state as another version of the child has stored it. */
    public record RawState(String json) {
    }

    /** One incarnation, and the signals that it has sent. */
    private final class Run {

        private final CompletableFuture<Boolean> up = new CompletableFuture<>();

        private final CompletableFuture<ExitReason> exited = new CompletableFuture<>();

        private volatile CompletableFuture<@Nullable String> moved = new CompletableFuture<>();

        private final Incarnation incarnation;

        Run(Claim claim) {
            StandaloneChildRunner runner = StandaloneChildRunner.this;
            ChildHost host = runner.host.with(this::onSignal);
            this.incarnation = new Incarnation(new Effect.StartChild(runner.spec, claim, START), host,
                    new PrewarmedBeans(host.types(), runner.bytes, this::onSignal, host.monitor()), (_) -> true);
        }

        private void onSignal(CoordinatorInput signal) {
            switch (signal) {
                case CoordinatorInput.ChildUp _ -> this.up.complete(true);
                case CoordinatorInput.ChildExited exit -> onExit(this, exit.reason());
                case CoordinatorInput.MoveRejected rejected ->
                    Threads.virtual("processhub-test-resume").start(() -> onMoveRejected(rejected.reason()));
                case CoordinatorInput.ClaimSuperseded _ -> stopLater();
                // A child with a run method must detect the expired lease itself.
                case CoordinatorInput.ChildFenced _ when !hasRun() || this.incarnation.hasFailed() -> stopLater();
                default -> {
                }
            }
        }

        /** A child that stays gets a new mailbox just after it has sent the signal. */
        private void onMoveRejected(String reason) {
            while (this.incarnation.mailbox().isClosed() && !this.exited.isDone()) {
                LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
            }
            deliverWaiting();
            this.moved.complete(reason);
        }

        /** The signal may be sent under a lock that the stop needs. */
        private void stopLater() {
            Threads.virtual("processhub-test-stop").start(() -> this.incarnation.stop(false));
        }

        /** Wait until the incarnation serves calls or has ended; return which. */
        boolean awaitServing() {
            if (this.up.join() && this.incarnation.mailbox().isClosed() && isEntity()) {
                this.exited.join();
            }
            return !this.exited.isDone();
        }

    }

    /**
     * Create a runner for a child that has not started yet.
     * @param spec the spec that the child's context exposes
     * @param state the initial state, or {@code null} if there is none
     * @param alarm the time of the stored alarm, or {@code null} if there is none
     * @param time the clock for alarms and idle timeouts
     * @throws IllegalArgumentException if the arguments do not match the child's type
     * @throws io.processhub.ChildStateException if the state cannot be serialized
     */
    public StandaloneChildRunner(ChildSpec spec, Bean bean, Role role, @Nullable Object state, @Nullable Instant alarm,
            List<JacksonModule> modules, InstantSource time) {
        this.json = ValueJson.of(modules);
        this.key = spec.key();
        this.bean = bean;
        this.stateType = Objects.requireNonNullElse(bean.ownedType(),
                HandoverType.of(ResolvableType.forClass(bean.type())).state());
        LeaseDeadline lease = new LeaseDeadline(this.clock);
        StateSerializer serializer = new JsonStateSerializer(this.json);
        this.bytes = new StateCodec(serializer, StateSettings.DEFAULT_MAX_STATE_SIZE);
        StateEnvelope stored = StateEnvelope.of(switch (state) {
            case null -> null;
            case RawState raw -> raw.json().getBytes(StandardCharsets.UTF_8);
            default -> this.bytes.writeUnverified(this.key, state, this.stateType);
        }, alarm);
        this.states = new SingleStateStore(stored.isEmpty() ? null
                : new StoredState(isEntity() ? EntityKeys.START_ID : START, 0, 1, stored.encode()));
        EntitySettings entities = new EntitySettings(time, 1, EntitySettings.DEFAULT.saveTimeout(),
                EntitySettings.DEFAULT.maxConcurrentAlarms(), EntitySettings.DEFAULT.maxMemory(), Duration.ZERO);
        Checkpoints checkpoints = new Checkpoints(new StateSettings(new HubStores(this.states), serializer,
                StateSettings.DEFAULT_MAX_STATE_SIZE, HandoverSettings.DEFAULT, entities, MessageSettings.DEFAULT));
        ChildTypes types = new OneType(bean, argsType(bean.type(), spec.args()), new ArgsJson(this.json));
        this.host = ChildHost.standalone(types, checkpoints, lease, ROLES, this::onReturned);
        this.spec = spec.args(types.encode(spec));
        this.claim = new Claim(MEMBER, isEntity() ? 0 : 1, role, Claim.State.STARTING, 1, null);
        this.run = isEntity() ? null : new Run(this.claim);
        this.host.outputs().progress().onChange(this::recordProgress);
    }

    private boolean isEntity() {
        return this.bean.idleTimeout() != null;
    }

    private boolean hasRun() {
        return ChildProcess.class.isAssignableFrom(this.bean.type());
    }

    /**
     * Resolve the argument type. A lambda or a child without {@code run} does not declare
     * it, so the class of the actual arguments is used instead.
     */
    private static ResolvableType argsType(Class<?> type, @Nullable Object args) {
        ResolvableType declared = ResolvableType.forClass(type).as(ChildProcess.class).getGeneric(0);
        return (declared.resolve() == null && args != null) ? ResolvableType.forClass(args.getClass()) : declared;
    }

    private static void failStopped(List<? extends MailboxWork> calls) {
        calls.forEach((call) -> call.fail(Reason.CHILD_STOPPED, "the child was stopped or has ended"));
    }

    private void onReturned(List<IncomingCall> calls) {
        if (isEntity()) {
            // The mailbox may return calls under its own lock.
            Threads.virtual("processhub-test-return").start(() -> deliver(calls));
        }
        else {
            failStopped(calls);
        }
    }

    private synchronized void onExit(Run ended, ExitReason reason) {
        ended.exited.complete(reason);
        ended.up.complete(false);
        ended.moved.complete(null);
        if (!isEntity() || this.stopped) {
            this.end.complete(reason);
        }
        deliverWaiting();
    }

    private synchronized void deliverWaiting() {
        List<MailboxWork> calls = List.copyOf(this.waiting);
        this.waiting.clear();
        if (!calls.isEmpty()) {
            deliver(calls);
        }
    }

    CompletableFuture<MessageAttempt.Outcome> deliver(StoredMessage message, MessageOutbox outbox,
            Consumer<Cancellation> beforeStart) {
        MessageAttempt attempt = MessageAttempt.of(message,
                new IncomingArguments.Serialized(message.call().args(), this.json), MessageEncoder.contextOf(message),
                outbox, () -> true, null, false);
        beforeStart.accept(attempt.cancellation());
        deliver(List.of(attempt));
        return attempt.outcome();
    }

    /** Return the latest persisted state as JSON. */
    public Optional<String> stateJson() {
        return Optional.ofNullable(StateEnvelope.decode(this.states.bytes()).state())
            .map((state) -> new String(state, StandardCharsets.UTF_8));
    }

    private void recordProgress(WorkHandle work) {
        if (work.isRunning()) {
            this.progress.add(Optional.ofNullable(work.report().json()));
        }
    }

    /** Return the published values as a watcher would read them. */
    @SuppressWarnings("unchecked")
    public <P> List<P> progress(Class<P> type) {
        return this.progress.stream()
            .map((value) -> value
                .orElseThrow(() -> new AssertionError("a published value cannot be serialized; see the log")))
            .filter((value) -> !value.equals(Json.NULL))
            .map((value) -> (P) Objects.requireNonNull(this.json.readReply(value.text(), type)))
            .toList();
    }

    /** Pass calls to the child, activating it first if it is an entity. */
    private synchronized void deliver(List<? extends MailboxWork> calls) {
        Run target = this.run;
        if (isEntity() && !this.stopped && (target == null || target.exited.isDone())) {
            activate(calls);
        }
        else if (target == null || !target.incarnation.mailbox().offer(calls)) {
            if (isEntity() && !this.stopped) {
                this.waiting.addAll(calls);
            }
            else {
                failStopped(calls);
            }
        }
    }

    private synchronized Run activate(List<? extends MailboxWork> calls) {
        this.leaseLost = false;
        this.claim = new Claim(MEMBER, this.claim.epoch() + 1, Role.ACTIVE, Claim.State.STARTING, 1, null);
        Run next = new Run(this.claim);
        this.run = next;
        // Offer the calls first, so that a failed activation fails them.
        next.incarnation.mailbox().offer(calls);
        next.incarnation.start();
        return next;
    }

    private Run run() {
        Run latest = this.run;
        if (latest == null || isEntity() && latest.exited.isDone()) {
            throw new IllegalStateException("the entity is not active (expected: a call to it first)");
        }
        return latest;
    }

    /** Start the child. An entity is activated later, by a call. */
    public void start() {
        if (!isEntity()) {
            run().incarnation.start();
        }
    }

    /** Request an orderly stop without waiting for the child to end. */
    public void stop() {
        Run latest;
        synchronized (this) {
            this.stopped = true;
            latest = this.run;
            if (latest == null || latest.exited.isDone()) {
                this.end.complete(new ExitReason.Stopped());
                return;
            }
        }
        latest.incarnation.stop(true);
    }

    /** Return whether the child has an instance. Waits while one starts or passivates. */
    public boolean isActive() {
        Run latest = this.run;
        return latest != null && latest.awaitServing();
    }

    /** Passivate the entity if it is active, and wait until its instance has ended. */
    public void passivate() throws InterruptedException {
        Run latest = this.run;
        while (latest != null && latest.awaitServing()) {
            Passivation passivation = this.host.timers().passivationOf(latest.incarnation);
            if (passivation != null) {
                passivation.passivateNow().join();
            }
            // The thread of the latest call may not have left the mailbox yet.
            Thread.sleep(latest.incarnation.mailbox().isClosed() ? 0 : 1);
        }
    }

    /** Delete the entity's state and alarm. */
    public CompletableFuture<?> delete(Duration timeout) {
        return call(HubCommand.DELETE.signature(void.class), new Object[0], timeout, null);
    }

    /** Return the time of the stored alarm, or null if there is none. */
    public @Nullable Instant alarm() {
        return StateEnvelope.alarmOf(this.states.bytes());
    }

    /** Return when the next alarm or idle timeout is due, or null if there is none. */
    public @Nullable Instant nextTimer() {
        Run latest = this.run;
        if (latest == null || !latest.awaitServing()) {
            return (isEntity() && !this.end.isDone()) ? alarm() : null;
        }
        AlarmTimer timer = this.host.timers().alarmOf(latest.incarnation);
        Passivation passivation = this.host.timers().passivationOf(latest.incarnation);
        Instant alarm = (timer != null) ? timer.next() : null;
        // Keep an entity active while its alarm is retried, because no poller tracks the
        // backoff here.
        if (passivation == null || alarm != null && (!alarm.isAfter(passivation.idleAt()) || isDue(alarm()))) {
            return alarm;
        }
        return passivation.idleAt();
    }

    private boolean isDue(@Nullable Instant time) {
        return time != null && !time.isAfter(this.host.checkpoints().entities().clock().instant());
    }

    /**
     * Deliver the alarm or passivate the entity, if either is due, and wait for it.
     * @return whether another timer may be due at the same time
     */
    public boolean runDueTimer() throws InterruptedException {
        if (!isDue(nextTimer())) {
            return false;
        }
        if (!isActive()) {
            return isEntity() && activate(List.of()).awaitServing();
        }
        Incarnation incarnation = run().incarnation;
        AlarmTimer timer = this.host.timers().alarmOf(incarnation);
        if (timer != null && isDue(timer.next())) {
            // Without its lease, the child does not receive the alarm.
            return timer.deliverNow().join() && persistsState();
        }
        passivate();
        return true;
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
        Run latest = run();
        CompletableFuture<@Nullable String> moved = new CompletableFuture<>();
        latest.moved = moved;
        if (latest.exited.isDone()) {
            moved.complete(null);
        }
        latest.incarnation.freezing()
            .begin(new Effect.FreezeChild(this.key, latest.incarnation.context().epoch(), 1, false), () -> {
            });
        return moved.copy();
    }

    /**
     * Promote a standby, which increments the epoch.
     * @return a future that completes when the child is active or has ended
     */
    public synchronized CompletableFuture<?> promote() {
        Run latest = run();
        this.claim = new Claim(MEMBER, this.claim.epoch() + 1, Role.ACTIVE, Claim.State.RUNNING, 1, null);
        latest.incarnation.claim().changeClaim(this.claim);
        return CompletableFuture.runAsync(() -> {
            while (role() != Role.ACTIVE && !latest.exited.isDone()) {
                LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
            }
        }, Threads.virtual("processhub-test-role")::start);
    }

    public Role role() {
        Run latest = this.run;
        return (latest != null) ? latest.incarnation.context().claim().role() : Role.ACTIVE;
    }

    public void timeOut() {
        run().incarnation.timeOut();
    }

    /** Expire the child's lease without interrupting the child. */
    public synchronized void loseLease() {
        this.leaseLost = true;
        // Expire the child's own deadline instead of the member's lease. If the member's
        // lease expired, the child would wait for a renewal.
        run().incarnation.claim().limit(this.claim.epoch(), this.clock.instant());
    }

    /** Return whether the child's checkpoints are currently persisted. */
    public boolean persistsState() {
        return !this.leaseLost && role() == Role.ACTIVE;
    }

    /** Return the latest persisted state, or {@code null} if there is none. */
    public @Nullable Object state() {
        byte[] newest = StateEnvelope.decode(this.states.bytes()).state();
        return (newest != null) ? this.bytes.read(this.key, newest, this.stateType) : null;
    }

    /** Serialize and deserialize a state, to obtain it as the next incarnation would. */
    public Object copy(Object state) {
        return this.bytes.read(this.key, this.bytes.write(this.key, state, this.stateType), this.stateType);
    }

    public String stack() {
        Run latest = this.run;
        return (latest != null) ? latest.incarnation.stack() : "";
    }

    /**
     * Send a message to the child, like {@link io.processhub.ProcessHubOperations#ask}.
     */
    @SuppressWarnings("unchecked")
    public <R extends @Nullable Object> CompletableFuture<R> ask(Object message, Class<R> reply, Duration timeout) {
        return (CompletableFuture<R>) call(new ChildClient.Signature(ChildMethods.RECEIVE, MESSAGE, reply),
                new Object[] { message }, timeout, null);
    }

    /** Return a client proxy for an interface that the child implements. */
    public <T> T client(Class<T> api) {
        return client(api, CallOptions.defaults());
    }

    /** Return a client proxy with options. A call is not retried, even with a key. */
    public <T> T client(Class<T> api, CallOptions options) {
        return client(api, this.key, options, (_) -> this, this.json);
    }

    /** Return a client that looks up its child at each call. */
    static <T> T client(Class<T> api, ChildKey key, CallOptions options,
            Function<ChildKey, StandaloneChildRunner> children, ValueJson json) {
        return ChildClient.of(api, key, options, (child, method, args, timeout) -> children.apply(child)
            .call(method, args, timeout, options.idempotencyKey()), json);
    }

    private CompletableFuture<@Nullable Object> call(ChildClient.Signature method, @Nullable Object[] args,
            Duration timeout, @Nullable String idempotencyKey) {
        OutgoingCall call = new OutgoingCall(this.key, method.id(),
                new IncomingArguments.Serialized(this.json.writeAll(args, method.parameters()), this.json),
                method.reply(), Time.after(timeout), Runnable::run, (idempotencyKey != null)
                        ? IdempotencyKey.of(method.id(), idempotencyKey, "").addTo(Map.of()) : Map.of());
        call.expect(method.exceptions());
        deliver(List.of(call.toLocal(MEMBER, this.calls.incrementAndGet(), 0, new OneReply(call))));
        return call.future().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private static final class OneReply implements CallReplies {

        private final OutgoingCall call;

        OneReply(OutgoingCall call) {
            this.call = call;
        }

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

    private static final class OneType implements ChildTypes {

        private final Bean bean;

        private final ResolvableType args;

        private final ArgsJson format;

        OneType(Bean bean, ResolvableType args, ArgsJson format) {
            this.bean = bean;
            this.args = args;
            this.format = format;
        }

        @Override
        public List<String> names() {
            return List.of();
        }

        @Override
        public Json encode(ChildSpec spec) {
            return this.format.encode(spec.args(), this.args);
        }

        @Override
        public ValueJson json() {
            return this.format.json();
        }

        @Override
        public @Nullable Duration idleTimeout(String type) {
            return this.bean.idleTimeout();
        }

        @Override
        public Instance create(ChildSpec spec) {
            Object decoded = this.format.decode(encode(spec), this.args);
            EarlyContext context = new EarlyContext(spec, decoded, this.bean.ownedType());
            Object instance = this.bean.constructor().apply(context);
            return new Instance() {

                @Override
                public Object bean() {
                    return instance;
                }

                @Override
                public void begin(ChildContext<@Nullable Object> child) {
                    context.begin(OneType.this.bean.decorator().apply(child));
                }

                @Override
                public @Nullable Object args() {
                    return decoded;
                }

                @Override
                public @Nullable InjectedState state() {
                    return context.state();
                }

                @Override
                public void destroy() {
                }

            };
        }

    }

}
