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
 * One child without Spring and without a cluster. It runs and is called as it is in a
 * hub; arguments, states and messages travel as JSON. What it sleeps by
 * {@link ChildContext#sleep} takes no time: that passes by {@link #timePasses} only. What
 * does not happen within half a minute fails the test.
 */
public final class ChildTestKit implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Function<ChildContext<@Nullable Object>, ? extends ChildProcess<?>> constructor;

    private final @Nullable Object args;

    private final ManualTime time = new ManualTime();

    private final List<Object> states = new CopyOnWriteArrayList<>();

    private ChildSpec spec;

    private Role role = Role.ACTIVE;

    private List<JacksonModule> modules = List.of();

    private @Nullable Object state;

    private @Nullable StandaloneChildRunner running;

    private boolean endAsked;

    private ChildTestKit(Function<ChildContext<@Nullable Object>, ? extends ChildProcess<?>> constructor,
            @Nullable Object args) {
        this.constructor = constructor;
        this.args = args;
        this.spec = ChildSpec.of("test", "test", args);
    }

    /** A child with arguments; it is built by the test, with whatever it calls. */
    public static <A> ChildTestKit of(ChildProcess<A> child, A args) {
        return new ChildTestKit((context) -> child, args);
    }

    /**
     * A child whose constructor takes its context; it is built when it starts.
     * @param constructor for example
     * {@code (context) -> new PriceFeed(context, exchange)}
     */
    @SuppressWarnings("unchecked")
    public static <A> ChildTestKit building(Function<ChildContext<A>, ChildProcess<A>> constructor, A args) {
        return new ChildTestKit((context) -> constructor.apply((ChildContext<A>) context), args);
    }

    /** A child that takes no arguments. */
    public static ChildTestKit of(ChildProcess<Void> child) {
        return new ChildTestKit((context) -> child, null);
    }

    /** It begins with this state, as after a crash or a move. */
    public ChildTestKit state(Object state) {
        requireNew();
        this.state = state;
        return this;
    }

    /** It begins in this role; active unless set. */
    public ChildTestKit role(Role role) {
        requireNew();
        this.role = role;
        return this;
    }

    public ChildTestKit metadata(String name, String value) {
        requireNew();
        this.spec = this.spec.metadata(name, value);
        return this;
    }

    /**
     * Modules by which the application says how its values travel: its beans of this type
     * with the qualifier {@code processhub}.
     */
    public ChildTestKit modules(JacksonModule... modules) {
        requireNew();
        this.modules = List.of(modules);
        return this;
    }

    private void requireNew() {
        if (this.running != null) {
            throw new IllegalStateException(
                    "the child has been started already (expected: once, with all it begins with)");
        }
    }

    /** Lets it run on a thread of its own; returns at once. */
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
        // not when run returns: a stop before the reason is known would hide a failure
        started.end().thenRun(this.time::end);
        started.start();
        return this;
    }

    @SuppressWarnings("unchecked")
    private @Nullable Object run(ChildProcess<?> child, EarlyContext early, ChildContext<?> context) throws Exception {
        this.time.begin();
        TimedContext timed = new TimedContext((ChildContext<@Nullable Object>) context, this.time, this::kept);
        early.begin(timed);
        ((ChildProcess<@Nullable Object>) child).run(timed);
        return null;
    }

    private void kept(Object state) {
        if (running().keepsStates()) {
            this.states.add(running().copy(state));
        }
    }

    private StandaloneChildRunner running() {
        StandaloneChildRunner started = this.running;
        if (started == null) {
            throw new IllegalStateException("the child has not been started (expected: start() before)");
        }
        return started;
    }

    /**
     * Lets time pass for the child. Waits until it sleeps, wakes it each time it is due,
     * and returns when it sleeps again, or has ended. With {@link Duration#ZERO} that is
     * all.
     */
    public void timePasses(Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException("duration: " + duration + " (expected: not negative)");
        }
        StandaloneChildRunner started = running();
        boolean resting = await(CompletableFuture.supplyAsync(() -> {
            try {
                return this.time.pass(duration, PATIENCE);
            }
            catch (InterruptedException ex) {
                throw new IllegalStateException(ex);
            }
        }, Thread::startVirtualThread));
        if (!resting) {
            throw new AssertionError("the child neither sleeps nor ends:\n" + started.stack());
        }
    }

    /**
     * The states that it has kept: all checkpoints, and what it has handed over in a
     * move.
     */
    public List<Object> states() {
        return List.copyOf(this.states);
    }

    /** Asks it, and waits for the reply. */
    public <R> R ask(Object message, Class<R> reply) {
        return await(running().ask(message, reply, ProcessHubOperations.DEFAULT_CALL_TIMEOUT));
    }

    /** The child as an interface that its class implements. */
    public <T> T client(Class<T> api) {
        return running().client(api);
    }

    /** Gives it another role; returns when it has it. */
    public void changeRole(Role role) {
        await(running().follow(role));
    }

    /**
     * Takes the right to act away, as from a member that was paused for too long: the
     * child is not told, and has to find out by {@link ChildContext#isActive}.
     */
    public void loseLease() {
        running().loseLease();
    }

    /**
     * Moves it away: it has to return, and to hand over its state.
     * @throws AssertionError if it does not move, with the reason
     */
    public void move() {
        String refused = await(running().move());
        if (refused != null) {
            throw new AssertionError("the child does not move: " + refused);
        }
        Object handedOver = running().state();
        if (handedOver != null) {
            this.states.add(handedOver);
        }
    }

    /** Tells it to stop, as a hub does by an interrupt, and waits for its end. */
    public ExitReason stop() {
        running().stop();
        return awaitEnd();
    }

    /** Waits for its end; answers why it has ended. */
    public ExitReason awaitEnd() {
        this.endAsked = true;
        return await(running().end());
    }

    private <T extends @Nullable Object> T await(CompletableFuture<T> answer) {
        try {
            return answer.get(PATIENCE.multipliedBy(2).toNanos(), TimeUnit.NANOSECONDS);
        }
        catch (TimeoutException ex) {
            throw new AssertionError("the child does not end or answer:\n" + running().stack(), ex);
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
     * Stops it if it runs.
     * @throws AssertionError if it has failed, and the test has not asked how it ended
     */
    @Override
    public void close() {
        boolean asked = this.endAsked;
        if (this.running != null && stop() instanceof ExitReason.Failed failed && !asked) {
            throw new AssertionError("the child has failed: " + failed.error() + " (if it should, say so by awaitEnd)");
        }
    }

}
