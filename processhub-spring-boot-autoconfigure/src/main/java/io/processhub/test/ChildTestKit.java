package io.processhub.test;

import java.lang.reflect.Constructor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import io.processhub.CallOptions;
import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.MessageIncidentEvent;
import io.processhub.ProcessHubOperations;
import io.processhub.Role;
import io.processhub.internal.Values;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.type.EarlyContext;
import io.processhub.internal.feature.message.MessageEncoder;
import io.processhub.internal.spring.test.StandaloneChildRunner;
import io.processhub.internal.spring.test.StandaloneMessages;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.restart.ExitReason;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JacksonModule;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySourcesPropertyResolver;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

import static org.awaitility.Awaitility.await;

/**
 * Runs a single child in a test, without Spring and without a cluster. The child runs and
 * receives calls as it does in a hub, and its arguments, states and messages are
 * serialized as JSON. <pre class="code">
 * try (ChildTestKit kit = ChildTestKit.entity(Wallet.class, "ada").with(ledger).start()) {
 *     kit.client(WalletApi.class).deposit(30);
 *     assertThat(kit.savedState()).contains(new Balance(30));
 * }
 * </pre>
 * <p>
 * {@link ChildContext#sleep}, alarms, messages and idle timeouts use a simulated clock
 * that {@link #timePasses} advances. The differences from a hub are listed in
 * {@code docs/reference/testing.md}.
 */
public final class ChildTestKit implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Creates the child, or is null if the kit calls the constructor of its class. */
    private final @Nullable Function<ChildContext<@Nullable Object>, ?> constructor;

    private final List<Object> dependencies = new ArrayList<>();

    /** This kit and those that it exchanges messages and calls with. */
    private final Set<ChildTestKit> connected = new CopyOnWriteArraySet<>(Set.of(this));

    private final StandaloneMessages messages = new StandaloneMessages(() -> this.clock.instant(),
            this::connectedMessages);

    /**
     * The class of the child, or null if the test instantiates a {@link ChildProcess}.
     */
    private final @Nullable Class<?> type;

    private @Nullable Duration idleTimeout;

    private TestClock clock = new TestClock();

    private final ManualTime time = new ManualTime();

    private final List<Object> states = new CopyOnWriteArrayList<>();

    private final AtomicInteger heartbeats = new AtomicInteger();

    private ChildSpec spec;

    private Role role = Role.ACTIVE;

    private List<JacksonModule> modules = List.of();

    private @Nullable Object state;

    private @Nullable Instant alarm;

    private volatile @Nullable StandaloneChildRunner running;

    private boolean endAwaited;

    private ChildTestKit(Function<ChildContext<@Nullable Object>, ?> constructor, @Nullable Object args) {
        this(ChildSpec.of("test", "test", args), null, constructor);
    }

    private ChildTestKit(ChildSpec spec, @Nullable Class<?> type,
            @Nullable Function<ChildContext<@Nullable Object>, ?> constructor) {
        this.constructor = constructor;
        this.type = type;
        this.spec = spec;
    }

    /**
     * Create a kit for a child that the test has instantiated.
     * @param <A> the type of the arguments
     * @param child the child to run
     * @param args the child's arguments
     * @return a kit that has not been started
     */
    public static <A> ChildTestKit of(ChildProcess<A> child, A args) {
        return new ChildTestKit((context) -> child, args);
    }

    /**
     * Create a kit for a child whose constructor takes its context. The child is
     * instantiated by {@link #start()}.
     * @param <A> the type of the arguments
     * @param constructor creates the child, for example {@code (context) -> new
     * PriceFeed(context, exchange)}
     * @param args the child's arguments
     * @return a kit that has not been started
     */
    @SuppressWarnings("unchecked")
    public static <A> ChildTestKit building(Function<ChildContext<A>, ChildProcess<A>> constructor, A args) {
        return new ChildTestKit((context) -> constructor.apply((ChildContext<A>) context), args);
    }

    /**
     * Create a kit for a child that takes no arguments.
     * @param child the child to run
     * @return a kit that has not been started
     */
    public static ChildTestKit of(ChildProcess<Void> child) {
        return new ChildTestKit((context) -> child, null);
    }

    /**
     * Create a kit for a child that has no {@code run} method and is not an entity.
     * @param <A> the type of the arguments
     * @param <T> the type of the child
     * @param type the child's class
     * @param constructor creates the child from its context
     * @param args the child's arguments, or {@code null} if it takes none
     * @return a kit that has not been started
     * @throws IllegalArgumentException if the class has a {@code run} method
     */
    @SuppressWarnings("unchecked")
    public static <A, T> ChildTestKit withoutRun(Class<T> type, Function<ChildContext<A>, T> constructor,
            @Nullable A args) {
        requireNoRun(type);
        return new ChildTestKit(ChildSpec.of("test", "test", args), type,
                (context) -> constructor.apply((ChildContext<A>) context));
    }

    /**
     * Create a kit for an entity. After {@link #start()}, a call or an alarm activates
     * the entity, and it is passivated when its idle timeout has passed.
     * @param <T> the type of the entity
     * @param type the entity's class, whose {@link HubProcess} annotation has an idle
     * timeout
     * @param id the ID of the entity
     * @param constructor creates a new instance for each activation
     * @return a kit that has not been started
     * @throws IllegalArgumentException if the class is not an entity type, or the ID is
     * invalid
     */
    @SuppressWarnings("unchecked")
    public static <T> ChildTestKit entity(Class<T> type, String id, Function<ChildContext<Void>, T> constructor) {
        return new ChildTestKit(entitySpec(type, id), type,
                (context) -> constructor.apply((ChildContext<Void>) (Object) context));
    }

    /**
     * Create a kit that calls an entity's constructor as {@link #ofType} does.
     * @param type the entity's class, whose {@link HubProcess} annotation has an idle
     * timeout
     * @param id the ID of the entity
     * @return a kit that has not been started
     * @throws IllegalArgumentException if the class is not an entity type, or the ID is
     * invalid
     */
    public static ChildTestKit entity(Class<?> type, String id) {
        return new ChildTestKit(entitySpec(type, id), type, null);
    }

    /**
     * Create a kit that calls a child's constructor. The kit supplies the
     * {@link io.processhub.State}, the {@link ChildContext}, its clock, and a template
     * for messages and calls. Pass any other parameters to {@link #with}.
     * @param type the child's class
     * @param id the ID of the child
     * @param args the child's arguments, or {@code null} if it takes none
     * @return a kit that has not been started
     */
    public static ChildTestKit ofType(Class<?> type, String id, @Nullable Object args) {
        return new ChildTestKit(ChildSpec.of(id, "test", args), type, null);
    }

    /**
     * Add values for the parameters of the child's constructor, which are matched by
     * type.
     * @param dependencies the values, such as mocks
     * @return this kit
     * @throws IllegalStateException if the child has already been started
     */
    public ChildTestKit with(Object... dependencies) {
        requireNew();
        Collections.addAll(this.dependencies, dependencies);
        return this;
    }

    /**
     * Exchange messages with another kit and those connected to it, and use its clock.
     * {@link #timePasses} on any of them delivers the messages of all. Their children can
     * also call each other, once the called kit has been started.
     * <p>
     * Kits do not detect deadlocks, so calls that wait for each other time out.
     * @param other the other kit
     * @return this kit
     * @throws IllegalStateException if the child has already been started
     */
    public ChildTestKit connect(ChildTestKit other) {
        clock(other.clock);
        this.connected.addAll(other.connected);
        this.connected.forEach((kit) -> kit.connected.addAll(this.connected));
        return this;
    }

    private List<StandaloneMessages> connectedMessages() {
        return this.connected.stream().map((kit) -> kit.messages).toList();
    }

    private Object instantiate(ChildContext<@Nullable Object> context) {
        if (this.constructor != null) {
            return this.constructor.apply(context);
        }
        List<@Nullable Object> values = new ArrayList<>(this.dependencies);
        Collections.addAll(values, context, this.clock, this.messages.template(this.spec.key(),
                ValueJson.of(this.modules), this::entityTypeOf, this::connectedChild));
        values.add(((EarlyContext) context).state());
        Constructor<?> creator = BeanUtils.getResolvableConstructor(Objects.requireNonNull(this.type));
        return BeanUtils.instantiateClass(creator, Arrays.stream(creator.getParameterTypes())
            .map((parameter) -> values.stream()
                .filter((value) -> value != null && ClassUtils.isAssignableValue(parameter, value))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "the constructor needs a " + parameter.getName() + " (expected: such a value in with())")))
            .toArray());
    }

    private StandaloneChildRunner connectedChild(ChildKey key) {
        // A later kit with the same ID replaces an earlier one, as it does for messages.
        return this.connected.stream()
            .filter((kit) -> kit.running != null && kit.spec.key().equals(key))
            .reduce((_, later) -> later)
            .orElseThrow(() -> new IllegalStateException(
                    "no connected kit runs the child '" + key + "' (expected: connect() and start() for its kit)"))
            .running();
    }

    private String entityTypeOf(Class<?> api) {
        return this.connected.stream()
            .filter((kit) -> kit.type != null && EntityKeys.isEntity(kit.spec.key()) && api.isAssignableFrom(kit.type))
            .map((kit) -> kit.spec.type())
            .findFirst()
            .orElse(api.getSimpleName());
    }

    private static ChildSpec entitySpec(Class<?> type, String id) {
        requireNoRun(type);
        HubProcess annotation = AnnotatedElementUtils.findMergedAnnotation(type, HubProcess.class);
        if (annotation == null || annotation.idleTimeout().isEmpty()) {
            throw new IllegalArgumentException(
                    "type: " + type.getName() + " (expected: a class whose @HubProcess has an idleTimeout)");
        }
        return ChildSpec.of(EntityKeys.of(annotation.value(), id).value(), annotation.value(), null);

    }

    private static void requireNoRun(Class<?> type) {
        Values.check(!ChildProcess.class.isAssignableFrom(type), "type", type.getName(),
                "a class that does not implement ChildProcess");
    }

    /**
     * Set the idle timeout of an entity. By default, it is that of the annotation, with
     * the default values of any property placeholders.
     * <p>
     * This call is required if a placeholder has no default value.
     * @param idleTimeout the idle timeout
     * @return this kit
     * @throws IllegalArgumentException if the timeout is not positive
     * @throws IllegalStateException if the child has already been started or is not an
     * entity
     */
    public ChildTestKit idleTimeout(Duration idleTimeout) {
        requireNew();
        requireEntity();
        Values.check(idleTimeout.isPositive(), "idleTimeout", idleTimeout, "more than 0");
        this.idleTimeout = idleTimeout;
        return this;
    }

    private void requireEntity() {
        Assert.state(EntityKeys.isEntity(this.spec.key()),
                "the child is not an entity (expected: a kit from ChildTestKit.entity)");
    }

    private @Nullable Duration resolveIdleTimeout(Class<?> type) {
        HubProcess annotation = AnnotatedElementUtils.findMergedAnnotation(type, HubProcess.class);
        if (this.idleTimeout != null || annotation == null || !EntityKeys.isEntity(this.spec.key())) {
            return this.idleTimeout;
        }
        try {
            return DurationStyle.detectAndParse(new PropertySourcesPropertyResolver(new MutablePropertySources())
                .resolveRequiredPlaceholders(annotation.idleTimeout())
                .strip());
        }
        catch (IllegalArgumentException ex) {
            throw new IllegalStateException("the idleTimeout '" + annotation.idleTimeout()
                    + "' cannot be resolved (expected: a call to idleTimeout() first)", ex);
        }
    }

    /**
     * Set the clock that {@link #timePasses} advances, so that the child can read it too.
     * By default, the kit has its own, which starts at the current time.
     * @param clock the clock
     * @return this kit
     * @throws IllegalStateException if the child has already been started
     */
    public ChildTestKit clock(TestClock clock) {
        requireNew();
        this.clock = clock;
        return this;
    }

    /**
     * Set the state from which the child resumes, as it would after a crash or a move.
     * @param state the initial state
     * @return this kit
     * @throws IllegalStateException if the child has already been started
     */
    public ChildTestKit state(Object state) {
        requireNew();
        this.state = state;
        return this;
    }

    /**
     * Set the state from which the child resumes, as any version of the child has stored
     * it.
     * @param json the stored JSON, including {@code "@version"} if that is above 1
     * @return this kit
     * @throws IllegalStateException if the child has already been started
     */
    public ChildTestKit stateJson(String json) {
        return state(new StandaloneChildRunner.RawState(json));
    }

    /**
     * Set the alarm that an earlier instance of the child has stored.
     * @param time the time of the alarm; a time in the past is due at once
     * @return this kit
     * @throws IllegalStateException if the child has already been started
     */
    public ChildTestKit alarm(Instant time) {
        requireNew();
        this.alarm = time;
        return this;
    }

    /**
     * Set the child's initial role. The default is {@link Role#ACTIVE}.
     * @param role the initial role
     * @return this kit
     * @throws IllegalStateException if the child has already been started
     */
    public ChildTestKit role(Role role) {
        requireNew();
        this.role = role;
        return this;
    }

    /**
     * Add a metadata entry to the child's spec.
     * @param name the name of the entry
     * @param value the value of the entry
     * @return this kit
     * @throws IllegalStateException if the child has already been started
     */
    public ChildTestKit metadata(String name, String value) {
        requireNew();
        this.spec = this.spec.metadata(name, value);
        return this;
    }

    /**
     * Set the Jackson modules that serialize the child's values. In an application, these
     * are the module beans with the qualifier {@code processhub}.
     * @param modules the modules to register
     * @return this kit
     * @throws IllegalStateException if the child has already been started
     */
    public ChildTestKit modules(JacksonModule... modules) {
        requireNew();
        this.modules = List.of(modules);
        return this;
    }

    private void requireNew() {
        Assert.state(this.running == null,
                "the child has already been started; apply all settings first, then call start() once");
    }

    /**
     * Start the child on its own thread and return immediately. An entity is activated
     * later, by its first call.
     * @return this kit
     * @throws IllegalStateException if the child has already been started
     */
    public ChildTestKit start() {
        requireNew();
        StandaloneChildRunner started = new StandaloneChildRunner(
                this.spec, (this.type != null && !ChildProcess.class.isAssignableFrom(this.type))
                        ? beanWithoutRun(this.type) : beanWithRun(),
                this.role, this.state, this.alarm, this.modules, this.clock);
        this.running = started;
        // Wait for the exit reason, not only for run() to return: a stop before the
        // reason is recorded would hide a failure.
        started.end().thenRun(this.time::end);
        started.start();
        return this;
    }

    private StandaloneChildRunner.Bean beanWithoutRun(Class<?> type) {
        // No thread sleeps on the simulated clock, so there is none to wait for.
        this.time.end();
        return new StandaloneChildRunner.Bean(type, this::instantiate,
                (context) -> new TimedContext(context, null, this::recordCheckpoint, this.heartbeats),
                resolveIdleTimeout(type));
    }

    private StandaloneChildRunner.Bean beanWithRun() {
        if (this.type != null) {
            return new StandaloneChildRunner.Bean(this.type,
                    (early) -> timed((ChildProcess<?>) instantiate(early), (EarlyContext) early),
                    UnaryOperator.identity(), null);
        }
        EarlyContext early = new EarlyContext(this.spec, this.spec.args(), null);
        ChildProcess<?> child = (ChildProcess<?>) instantiate(early);
        return StandaloneChildRunner.Bean.of(timed(child, early), child.getClass());
    }

    private ChildProcess<?> timed(ChildProcess<?> child, EarlyContext early) {
        ProxyFactory proxy = new ProxyFactory(child);
        proxy.addAdvice((MethodInterceptor) (call) -> {
            if (call.getArguments().length == 1 && call.getArguments()[0] instanceof ChildContext<?> context
                    && call.getMethod().getName().equals("run")) {
                return run(child, early, context);
            }
            return call.proceed();
        });
        return (ChildProcess<?>) proxy.getProxy();
    }

    @SuppressWarnings("unchecked")
    private @Nullable Object run(ChildProcess<?> child, EarlyContext early, ChildContext<?> context) throws Exception {
        this.time.begin();
        TimedContext timed = new TimedContext((ChildContext<@Nullable Object>) context, this.time,
                this::recordCheckpoint, this.heartbeats);
        early.begin(timed);
        ((ChildProcess<@Nullable Object>) child).run(timed);
        return null;
    }

    private void recordCheckpoint(Object state) {
        if (running().persistsState()) {
            this.states.add(running().copy(state));
        }
    }

    private StandaloneChildRunner running() {
        StandaloneChildRunner started = this.running;
        if (started == null) {
            throw new IllegalStateException("the child has not been started; call start() first");
        }
        return started;
    }

    /**
     * Advance the simulated clock. This method waits until the child sleeps, wakes it
     * each time a sleep is due, and returns when the child sleeps again or has ended. It
     * also delivers each alarm and message, and passivates an idle entity at the time
     * when that is due. Pass {@link Duration#ZERO} to only wait until the child sleeps or
     * ends.
     * @param duration the time to advance the clock by
     * @throws IllegalArgumentException if the duration is negative
     * @throws IllegalStateException if the child has not been started
     * @throws AssertionError if the child neither sleeps nor ends within 30 seconds
     */
    public void timePasses(Duration duration) {
        Values.check(!duration.isNegative(), "duration", duration, "not negative");
        StandaloneChildRunner started = running();
        boolean resting = await(() -> pass(started, duration));
        if (!resting) {
            throw new AssertionError("timed out waiting for the child to sleep or end:\n" + started.stack());
        }
    }

    /** Advance the time in steps, each up to the next sleep or timer that is due. */
    private boolean pass(StandaloneChildRunner child, Duration duration) throws InterruptedException {
        Duration left = duration;
        while (this.time.pass(Duration.ZERO, TIMEOUT)) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            Instant message = deliverMessage();
            if (!message.isAfter(this.clock.instant()) || child.runDueTimer()) {
                continue;
            }
            if (left.isZero()) {
                return true;
            }
            Duration step = this.time.untilWakeUp(left);
            for (Instant timer : List.of(message, Objects.requireNonNullElse(child.nextTimer(), Instant.MAX))) {
                Duration untilTimer = Duration.between(this.clock.instant(), timer);
                if (untilTimer.isPositive() && untilTimer.compareTo(step) < 0) {
                    step = untilTimer;
                }
            }
            this.clock.advance(step);
            if (!this.time.pass(step, TIMEOUT)) {
                return false;
            }
            left = left.minus(step);
        }
        return false;
    }

    /**
     * Deliver the next message between the connected kits if it is due, and return its
     * time.
     */
    private Instant deliverMessage() {
        Map<ChildKey, StandaloneChildRunner> receivers = new HashMap<>();
        Map<ChildKey, String> types = new HashMap<>();
        this.connected.stream().filter((kit) -> kit.running != null).forEach((kit) -> {
            receivers.put(kit.spec.key(), kit.running());
            types.put(kit.spec.key(), kit.spec.type());
        });
        Instant next = Instant.MAX;
        for (ChildTestKit kit : this.connected) {
            StandaloneMessages.Due first = kit.messages.next(types).orElse(null);
            Instant due = (first != null) ? first.time() : Instant.MAX;
            if (first != null && !due.isAfter(this.clock.instant())) {
                kit.messages.deliver(first, Objects.requireNonNull(receivers.get(first.message().receiver())));
                return due;
            }
            next = due.isBefore(next) ? due : next;
        }
        return next;
    }

    /**
     * Return the messages that the child has sent and that have not taken effect. If no
     * {@linkplain #connect connected} kit has the type of a receiver, the simple name of
     * the receiver's interface is used as that type.
     * @return the pending messages and dead letters, in the order in which they are due
     */
    public List<SentMessage> messages() {
        return this.messages.all().stream().map(SentMessage::of).toList();
    }

    /**
     * Return those of the {@link #messages()} that have the given group and priority.
     * @param group the group, or {@code null} for the messages without one
     * @param priority the priority
     * @return the pending messages and dead letters, in the order in which they are due
     */
    public List<SentMessage> messagesIn(@Nullable String group, HubMessage.Priority priority) {
        return this.messages.all()
            .stream()
            .filter((message) -> Objects.equals(group, MessageEncoder.groupOf(message))
                    && priority == MessageEncoder.priorityOf(message))
            .map(SentMessage::of)
            .toList();
    }

    /**
     * Return the events that a hub would have published about the messages that the child
     * has sent. The kit has neither timeouts nor an operator who discards messages.
     * @return the events, oldest first
     */
    public List<MessageIncidentEvent> messageIncidents() {
        return this.messages.incidents();
    }

    /**
     * Return the stored state as JSON, for a test that loads it into another version of
     * the child.
     * @return the JSON, or empty if no state is stored
     * @throws IllegalStateException if the child has not been started
     */
    public Optional<String> savedJson() {
        return running().stateJson();
    }

    /**
     * Return whether the child has an instance. For an entity, that is the case between
     * its activation and its passivation.
     * @return {@code false} if the child is passivated, has never been activated or has
     * ended
     * @throws IllegalStateException if the child has not been started
     */
    public boolean isActive() {
        return await(running()::isActive);
    }

    /**
     * Passivate the entity now if it is active, and wait until its instance has ended.
     * @throws IllegalStateException if the child has not been started or is not an entity
     * @throws io.processhub.ChildStateException if its state cannot be saved
     */
    public void passivate() {
        requireEntity();
        StandaloneChildRunner started = running();
        await(() -> {
            started.passivate();
            return true;
        });
    }

    /**
     * Delete the entity's state and alarm, as {@link ProcessHubOperations#deleteEntity}
     * does.
     * @throws IllegalStateException if the child has not been started or is not an entity
     */
    public void delete() {
        requireEntity();
        await(running().delete(ProcessHubOperations.DEFAULT_CALL_TIMEOUT));
    }

    /**
     * Return the stored state, from which the next instance of the child would start.
     * @return the state, or empty if none is stored
     * @throws IllegalStateException if the child has not been started
     */
    public Optional<Object> savedState() {
        return Optional.ofNullable(running().state());
    }

    /**
     * Return the time of the stored alarm.
     * @return the time, or empty if no alarm is set
     * @throws IllegalStateException if the child has not been started
     */
    public Optional<Instant> alarm() {
        return Optional.ofNullable(running().alarm());
    }

    /**
     * Return the child's checkpoints, its saved states and the state that it handed over
     * in a move.
     * @return the states, oldest first
     */
    public List<Object> states() {
        return List.copyOf(this.states);
    }

    /**
     * Return every non-null value that the child has
     * {@linkplain io.processhub.ChildWork#publishProgress published as its progress}.
     * @param <P> the type of the values
     * @param valueType the class of the values
     * @return the values, oldest first
     * @throws IllegalStateException if the child has not been started
     */
    public <P> List<P> progress(Class<P> valueType) {
        return running().progress(valueType);
    }

    /**
     * Send a message to the child and wait for the reply.
     * @param <R> the type of the reply
     * @param message the message to send
     * @param reply the class of the reply
     * @return the reply
     * @throws IllegalStateException if the child has not been started
     */
    public <R> R ask(Object message, Class<R> reply) {
        return await(running().ask(message, reply, ProcessHubOperations.DEFAULT_CALL_TIMEOUT));
    }

    /**
     * Return a client that calls the child through an interface.
     * @param <T> the type of the interface
     * @param api an interface that the child's class implements
     * @return the client
     * @throws IllegalStateException if the child has not been started
     */
    public <T> T client(Class<T> api) {
        return running().client(api);
    }

    /**
     * Return a client with options, such as an idempotency key. As in a hub, the client
     * throws declared exceptions as their own type.
     * <p>
     * The kit does not retry calls.
     * @param <T> the type of the interface
     * @param api an interface that the child's class implements
     * @param options the options for each call
     * @return the client
     * @throws IllegalStateException if the child has not been started
     */
    public <T> T client(Class<T> api, CallOptions options) {
        return running().client(api, options);
    }

    /**
     * Change the child's role and wait until the change has taken effect. As in a hub, an
     * active child does not become a standby, but ends as in a {@link #move()}.
     * <p>
     * The child's {@code onRole} method runs on another thread, possibly a moment later,
     * so wait for its effects before asserting them. A child that is in
     * {@link ChildContext#sleep} sees its new role after {@link #timePasses}.
     * @param role the new role
     * @throws IllegalStateException if the child has not been started
     */
    public void changeRole(Role role) {
        if (role == running().role()) {
            return;
        }
        if (role == Role.PASSIVE) {
            move();
            return;
        }
        await(running().promote());
        this.time.recheck();
    }

    /**
     * Return how often the child has called {@link ChildContext#heartbeat()}.
     * @return the number of heartbeats
     */
    public int heartbeats() {
        return this.heartbeats.get();
    }

    /**
     * Interrupt the child as a hub does after its heartbeat timeout, and wait until it
     * has ended. The kit never applies that timeout by itself.
     * @return the reason why the child ended
     * @throws IllegalStateException if the child has not been started
     * @throws AssertionError if the child does not end in time
     */
    public ExitReason triggerHeartbeatTimeout() {
        running().timeOut();
        return awaitEnd();
    }

    /**
     * Expire the lease, as if the member had been paused for too long. The child is not
     * notified and must detect this through {@link ChildContext#isActive}.
     * <p>
     * Afterwards, calls to the child fail and its checkpoints are discarded.
     * @throws IllegalStateException if the child has not been started
     */
    public void loseLease() {
        running().loseLease();
        this.time.recheck();
    }

    /**
     * Simulate a move to another member, in which the child must return and hand over its
     * state. The child has then ended. To continue, pass {@link #savedState()} to the
     * {@link #state} method of a new kit.
     * @throws IllegalStateException if the child has not been started
     * @throws AssertionError if the child does not move; the message contains the reason
     */
    public void move() {
        String refused = await(running().move());
        if (refused != null) {
            throw new AssertionError("the child did not move: " + refused);
        }
        Object handedOver = running().state();
        if (handedOver != null) {
            this.states.add(handedOver);
        }
    }

    /**
     * Interrupt the child, as a hub does to stop it, and wait until it has ended.
     * @return the reason why the child ended
     * @throws IllegalStateException if the child has not been started
     * @throws AssertionError if the child does not end in time
     */
    public ExitReason stop() {
        running().stop();
        return awaitEnd();
    }

    /**
     * Wait until the child has ended.
     * @return the reason why the child ended
     * @throws IllegalStateException if the child has not been started
     * @throws AssertionError if the child does not end in time
     */
    public ExitReason awaitEnd() {
        this.endAwaited = true;
        return await(running().end());
    }

    /** Run a blocking step on another thread, so that it can time out. */
    private boolean await(Callable<Boolean> step) {
        FutureTask<Boolean> task = new FutureTask<>(step);
        Thread.startVirtualThread(task);
        try {
            return await(task);
        }
        catch (CompletionException ex) {
            throw (ex.getCause() instanceof RuntimeException failure) ? failure : ex;
        }
        finally {
            task.cancel(true);
        }
    }

    private <T extends @Nullable Object> T await(Future<T> answer) {
        try {
            return answer.get(TIMEOUT.multipliedBy(2).toNanos(), TimeUnit.NANOSECONDS);
        }
        catch (TimeoutException ex) {
            throw new AssertionError("timed out waiting for the child to end or respond:\n" + running().stack(), ex);
        }
        catch (ExecutionException ex) {
            throw (ex.getCause() instanceof RuntimeException failure) ? failure : new IllegalStateException(ex);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(ex);
        }
    }

    /**
     * Stop the child if it is running.
     * @throws AssertionError if the child has failed and the test has called neither
     * {@link #stop()} nor {@link #awaitEnd()}
     */
    @Override
    public void close() {
        boolean asked = this.endAwaited;
        if (this.running != null && stop() instanceof ExitReason.Failed failed && !asked) {
            throw new AssertionError(
                    "the child has failed: " + failed.error() + " (call awaitEnd() if the failure is expected)");
        }
    }

}
