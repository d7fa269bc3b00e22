package io.processhub.test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.ProcessHubOperations;
import io.processhub.Role;
import io.processhub.internal.child.StandaloneChildRunner;
import io.processhub.internal.type.EarlyContext;
import io.processhub.restart.ExitReason;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JacksonModule;

import org.springframework.aop.framework.ProxyFactory;

/**
 * Runs a single child in a test, without Spring and without a cluster. The child runs and
 * receives calls as it does in a hub, and its arguments, states and messages are
 * serialized as JSON.
 * <p>
 * {@link ChildContext#sleep} uses a simulated clock that only {@link #timePasses}
 * advances. The test fails if the child does not sleep or end within 30 seconds of real
 * time in that method, or if any other wait exceeds one minute.
 */
public final class ChildTestKit implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Function<ChildContext<@Nullable Object>, ? extends ChildProcess<?>> constructor;

    private final @Nullable Object args;

    private final ManualTime time = new ManualTime();

    private final List<Object> states = new CopyOnWriteArrayList<>();

    private ChildSpec spec;

    private Role role = Role.ACTIVE;

    private List<JacksonModule> modules = List.of();

    private @Nullable Object state;

    private @Nullable StandaloneChildRunner running;

    private boolean endAwaited;

    private ChildTestKit(Function<ChildContext<@Nullable Object>, ? extends ChildProcess<?>> constructor,
            @Nullable Object args) {
        this.constructor = constructor;
        this.args = args;
        this.spec = ChildSpec.of("test", "test", args);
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
        if (this.running != null) {
            throw new IllegalStateException(
                    "the child has already been started; apply all settings first, then call start() once");
        }
    }

    /**
     * Start the child on its own thread and return immediately.
     * @return this kit
     * @throws IllegalStateException if the child has already been started
     */
    public ChildTestKit start() {
        requireNew();
        EarlyContext early = new EarlyContext(this.spec, this.args);
        ChildProcess<?> child = this.constructor.apply(early);
        ProxyFactory proxy = new ProxyFactory(child);
        proxy.addAdvice((MethodInterceptor) (call) -> {
            if (call.getArguments().length == 1 && call.getArguments()[0] instanceof ChildContext<?> context
                    && call.getMethod().getName().equals("run")) {
                return run(child, early, context);
            }
            return call.proceed();
        });
        StandaloneChildRunner started = new StandaloneChildRunner(this.spec, (ChildProcess<?>) proxy.getProxy(),
                child.getClass(), this.role, this.state, this.modules);
        this.running = started;
        // Wait for the exit reason, not only for run() to return: a stop before the
        // reason is recorded would hide a failure.
        started.end().thenRun(this.time::end);
        started.start();
        return this;
    }

    @SuppressWarnings("unchecked")
    private @Nullable Object run(ChildProcess<?> child, EarlyContext early, ChildContext<?> context) throws Exception {
        this.time.begin();
        TimedContext timed = new TimedContext((ChildContext<@Nullable Object>) context, this.time,
                this::recordCheckpoint);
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
     * each time a sleep is due, and returns when the child sleeps again or has ended.
     * Pass {@link Duration#ZERO} to only wait until the child sleeps or ends.
     * @param duration the time to advance the clock by
     * @throws IllegalArgumentException if the duration is negative
     * @throws IllegalStateException if the child has not been started
     * @throws AssertionError if the child neither sleeps nor ends within 30 seconds
     */
    public void timePasses(Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException("duration: " + duration + " (expected: not negative)");
        }
        StandaloneChildRunner started = running();
        boolean resting = await(CompletableFuture.supplyAsync(() -> {
            try {
                return this.time.pass(duration, TIMEOUT);
            }
            catch (InterruptedException ex) {
                throw new IllegalStateException(ex);
            }
        }, Thread::startVirtualThread));
        if (!resting) {
            throw new AssertionError("timed out waiting for the child to sleep or end:\n" + started.stack());
        }
    }

    /**
     * Return the child's checkpoints and the state that it handed over in a move.
     * @return the states, oldest first
     */
    public List<Object> states() {
        return List.copyOf(this.states);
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
     * Change the child's role and wait until the change has taken effect.
     * @param role the new role
     * @throws IllegalStateException if the child has not been started
     */
    public void changeRole(Role role) {
        await(running().changeRole(role));
    }

    /**
     * Expire the lease, as if the member had been paused for too long. The child is not
     * notified and must detect this through {@link ChildContext#isActive}.
     * @throws IllegalStateException if the child has not been started
     */
    public void loseLease() {
        running().loseLease();
    }

    /**
     * Simulate a move to another member, in which the child must return and hand over its
     * state.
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

    private <T extends @Nullable Object> T await(CompletableFuture<T> answer) {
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
