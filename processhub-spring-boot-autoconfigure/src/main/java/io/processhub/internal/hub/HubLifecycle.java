package io.processhub.internal.hub;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

import io.processhub.ProcessHubOperations;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.StartupWait;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.source.ChildSources;
import io.processhub.runtime.RegistryStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationStartupAware;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.core.metrics.ApplicationStartup;
import org.springframework.core.metrics.StartupStep;

/**
 * Starts the hub when the web server runs. It takes children, those that its
 * configuration names among them, when the application is up: after its runners, or as
 * soon as the application itself starts a child. Hands the children over when it stops,
 * and takes as long as this takes. May be stopped and started again by any thread; what
 * has been done already is not done again.
 */
public final class HubLifecycle
        implements SmartLifecycle, ApplicationStartupAware, ApplicationContextAware, SmartApplicationListener {

    private static final Logger log = EscapingLogger.of(HubLifecycle.class);

    /**
     * After the web server has started, and until it has answered all requests in its
     * graceful shutdown, which is at 1024 below the default.
     */
    static final int PHASE = DEFAULT_PHASE - 1536;

    private final LocalHub hub;

    private final @Nullable RegistryStore store;

    private final ProcessHubOperations operations;

    private final ChildSources sources;

    private final Duration startupTimeout;

    private final Duration shutdownTimeout;

    private final Supplier<String> summary;

    private final ReentrantLock switching = new ReentrantLock();

    /** Open when the application is up, or ends before it is. */
    private final CountDownLatch ready = new CountDownLatch(1);

    private ApplicationStartup startup = ApplicationStartup.DEFAULT;

    private @Nullable ApplicationContext context;

    private volatile boolean running;

    private volatile boolean paused;

    /**
     * Lifecycle of a hub.
     * @param operations the same hub, as applications see it
     * @param store where it stands which of them were stopped in an earlier life; null if
     * nothing outlives all members
     * @param sources what else should run
     * @param startupTimeout longest time for which children wait for the application's
     * runners
     * @param shutdownTimeout longest time for handing the children over
     * @param summary what to log of the hub once it has started
     */
    public HubLifecycle(LocalHub hub, ProcessHubOperations operations, @Nullable RegistryStore store,
            ChildSources sources, Duration startupTimeout, Duration shutdownTimeout, Supplier<String> summary) {
        this.hub = hub;
        this.operations = operations;
        this.sources = sources;
        this.store = store;
        this.startupTimeout = startupTimeout;
        this.shutdownTimeout = shutdownTimeout;
        this.summary = summary;
        hub.ledBy(this);
    }

    @Override
    public void setApplicationStartup(ApplicationStartup startup) {
        this.startup = startup;
    }

    @Override
    public void setApplicationContext(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return type == ContextRefreshedEvent.class || type == ApplicationStartedEvent.class
                || type == ApplicationReadyEvent.class;
    }

    /** Events of contexts below this one come here too, and mean nothing. */
    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        switch (event) {
            case ContextRefreshedEvent refreshed when refreshed.getApplicationContext() == this.context
                    && !hasRunners(refreshed.getApplicationContext()) ->
                takeChildren();
            case ApplicationStartedEvent started when started.getApplicationContext() == this.context ->
                Threads.platform("processhub-startup").start(this::awaitRunners);
            case ApplicationReadyEvent ready when ready.getApplicationContext() == this.context -> takeChildren();
            default -> {
            }
        }
    }

    /** Whether the context is run by Boot, which then calls runners. */
    private static boolean hasRunners(ApplicationContext context) {
        return context.containsLocalBean("springApplicationArguments");
    }

    /** Some never return, as they are all that the application does. */
    private void awaitRunners() {
        try {
            if (!this.ready.await(this.startupTimeout.toNanos(), TimeUnit.NANOSECONDS)) {
                log.warn("children run from now on, though a runner of the application has not returned after {};"
                        + " processhub.startup-timeout says how long they wait", this.startupTimeout);
                takeChildren();
            }
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    /** A runner that waits for a refresh needs the sources to be polled already. */
    void takeChildrenIfStarting() {
        if (this.ready.getCount() > 0) {
            takeChildren();
        }
    }

    ChildSources sources() {
        return this.sources;
    }

    private void takeChildren() {
        this.switching.lock();
        try {
            this.ready.countDown();
            if (this.running) {
                this.hub.run().takeChildren();
                startChildren();
            }
        }
        finally {
            this.switching.unlock();
        }
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    @Override
    public boolean isRunning() {
        return this.running;
    }

    /**
     * Returns when the hub has begun to listen.
     * @throws IllegalStateException if it cannot start again, see
     * {@link LocalHub#start()}
     */
    @Override
    public void start() {
        this.switching.lock();
        try {
            if (!this.running) {
                startHub();
            }
        }
        finally {
            this.switching.unlock();
        }
    }

    private void startHub() {
        StartupStep step = this.startup.start("processhub.hub.start").tag("hub", this.hub.id());
        try (StartupWait _ = StartupWait.begin("until hub '" + this.hub.id() + "' knows its members and children")) {
            this.hub.start(!isUp());
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the hub was starting", ex);
        }
        finally {
            step.end();
        }
        this.running = true;
        log.info("{}", this.summary.get());
        if (isUp()) {
            startChildren();
        }
    }

    /** Whoever uses a hub without Spring starts it when it is needed. */
    private boolean isUp() {
        return this.context == null || this.ready.getCount() == 0 && !this.paused;
    }

    /**
     * Hands the children over, as the application closes. Its web server may yet have
     * requests to answer, which call them where they are by then.
     */
    void handOver() {
        this.paused = true;
        this.ready.countDown();
        this.switching.lock();
        try {
            if (this.running) {
                this.sources.end();
                apart(this.hub.run()::handOver);
            }
        }
        finally {
            this.switching.unlock();
        }
    }

    /** Stops, as the application is about to. */
    void pause() {
        this.paused = true;
        this.ready.countDown();
        stop();
    }

    /** All beans of the application run again, if they have been stopped. */
    void resume() {
        if (this.paused) {
            start();
            this.paused = false;
            takeChildren();
        }
    }

    private void startChildren() {
        this.sources.begin(this.hub, this.operations, this.hub.run().requests()::startListed, this.store);
    }

    /** Returns when nothing is left here. */
    @Override
    public void stop() {
        this.switching.lock();
        try {
            if (this.running) {
                this.running = false;
                this.sources.end();
                apart(this.hub::stop);
            }
        }
        finally {
            this.switching.unlock();
        }
    }

    /** What a hub does within a time. */
    private interface Step {

        void within(Duration timeout) throws InterruptedException;

    }

    private void apart(Step step) {
        // threads of children are, virtual or not
        if (Thread.currentThread().isDaemon()) {
            stopApart(step);
        }
        else {
            stopHere(step);
        }
    }

    private void stopHere(Step step) {
        try {
            step.within(this.shutdownTimeout);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            log.warn("interrupted while the children were handed over; the other members take them over");
        }
    }

    /**
     * This may be a child that closes the application: it is interrupted as all others,
     * which must not keep these from being handed over.
     */
    private void stopApart(Step step) {
        Thread stopping = Threads.virtual("processhub-" + this.hub.id() + "-stop").start(() -> stopHere(step));
        while (stopping.isAlive()) {
            try {
                stopping.join();
            }
            catch (InterruptedException ex) {
                log.debug("a child that closes the application has been told to stop");
            }
        }
    }

}
