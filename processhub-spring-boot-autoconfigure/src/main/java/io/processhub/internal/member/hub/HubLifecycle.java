package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.processhub.ProcessHubOperations;
import io.processhub.internal.feature.source.ChildSources;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.startup.StartupWait;
import io.processhub.internal.support.thread.Threads;
import io.processhub.runtime.RegistryStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationStartupAware;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.metrics.ApplicationStartup;
import org.springframework.core.metrics.StartupStep;

/**
 * Starts and stops a hub with its application context. The hub starts after the web
 * server. It accepts children and starts the configured ones once the application's
 * runners ({@code ApplicationRunner} and {@code CommandLineRunner} beans) have returned.
 * If the application starts a child before then, the hub accepts children from that
 * moment. Stopping blocks until the children are handed over. Starting and stopping are
 * idempotent and thread-safe.
 */
public final class HubLifecycle
        implements SmartLifecycle, DisposableBean, ApplicationStartupAware, ApplicationContextAware {

    private static final Logger log = EscapingLogger.of(HubLifecycle.class);

    /**
     * The lifecycle phase of the hub. The hub starts after the web server. It stops after
     * the web server's graceful shutdown, which runs at {@code DEFAULT_PHASE - 1024}, has
     * completed all requests.
     */
    public static final int PHASE = DEFAULT_PHASE - 1536;

    private final LocalHub hub;

    private final @Nullable RegistryStore store;

    private final ProcessHubOperations operations;

    private final ChildSources sources;

    private final Duration startupTimeout;

    private final Duration shutdownTimeout;

    private final Supplier<String> summary;

    /** Released when the application is ready, or stops before it is ready. */
    private final CountDownLatch ready = new CountDownLatch(1);

    private ApplicationStartup startup = ApplicationStartup.DEFAULT;

    private @Nullable ApplicationContext context;

    private volatile boolean running;

    private volatile boolean paused;

    /**
     * Create the lifecycle of a hub.
     * @param operations the application's view of the same hub
     * @param store records which configured children were stopped before the cluster
     * restarted, or {@code null} if children are not durable
     * @param sources the configured children and the child sources
     * @param startupTimeout how long children wait for the application's runners
     * @param shutdownTimeout how long the handover may take
     * @param summary supplies the message to log once the hub has started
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
        hub.setLifecycle(this);
    }

    @Override
    public void setApplicationStartup(ApplicationStartup startup) {
        this.startup = startup;
    }

    @Override
    public void setApplicationContext(ApplicationContext context) {
        this.context = context;
        // Precede the listener that delays readiness until the children have started.
        StartupListener.add((ConfigurableApplicationContext) context, Ordered.LOWEST_PRECEDENCE - 1, this::onStartup,
                List.of(ContextRefreshedEvent.class, ApplicationStartedEvent.class, ApplicationReadyEvent.class));
    }

    /**
     * Start accepting children once the application is ready. Events from descendant
     * application contexts also arrive here and are ignored.
     */
    private void onStartup(ApplicationEvent event) {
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

    /**
     * Return whether {@code SpringApplication} runs the context and will call runners.
     */
    private static boolean hasRunners(ApplicationContext context) {
        return context.containsLocalBean("springApplicationArguments");
    }

    /**
     * Wait for the application's runners, and accept children anyway after a timeout,
     * because some runners never return.
     */
    private void awaitRunners() {
        try {
            if (!this.hub.isCallOnly() && !this.ready.await(this.startupTimeout.toNanos(), TimeUnit.NANOSECONDS)) {
                log.warn("An application runner has not returned after {} (processhub.startup-timeout). "
                        + "Starting children without waiting for it.", this.startupTimeout);
                takeChildren();
            }
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Accept children and poll the sources even though the application is still starting.
     * A runner that waits for a refresh would otherwise block startup.
     */
    void takeChildrenIfStarting() {
        if (this.ready.getCount() > 0) {
            takeChildren();
        }
    }

    /** Report that only a restart of the application can restore the hub. */
    void breakLiveness() {
        ApplicationContext application = this.context;
        if (application != null && !this.paused) {
            // Listeners may block, and publishing fails if the application is closing.
            var _ = CompletableFuture.runAsync(() -> AvailabilityChangeEvent.publish(application, LivenessState.BROKEN),
                    Threads.virtual("processhub-liveness")::start);
        }
    }

    ChildSources sources() {
        return this.sources;
    }

    private synchronized void takeChildren() {
        this.ready.countDown();
        if (this.running) {
            this.hub.run().participation().takeChildren();
            startChildren();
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
     * Start the hub, and return once it is listening to the cluster.
     * @throws IllegalStateException if the hub cannot restart, see
     * {@link LocalHub#start()}
     */
    @Override
    public synchronized void start() {
        if (!this.running) {
            startHub();
        }
    }

    private void startHub() {
        StartupStep step = this.startup.start("processhub.hub.start").tag("hub", this.hub.id());
        try (StartupWait _ = StartupWait.begin("until hub '" + this.hub.id() + "' knows its members and children")) {
            this.hub.start(!isUp());
        }
        catch (InterruptedException ex) {
            runShutdownStep(this.hub::stop);
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while the hub was starting", ex);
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

    /**
     * Return whether the application is ready. Always {@code true} if there is no
     * application context.
     */
    private boolean isUp() {
        return this.context == null || this.ready.getCount() == 0 && !this.paused;
    }

    /**
     * Hand over the children because the application is closing. The hub keeps routing
     * calls, since the web server may still have requests in flight.
     */
    void handOver() {
        this.paused = true;
        this.ready.countDown();
        synchronized (this) {
            if (this.running) {
                this.sources.end();
                runShutdownStep(this.hub.run().participation()::handOver);
            }
        }
    }

    /** Return whether the context is stopped, paused or closing. */
    boolean isPaused() {
        return this.paused;
    }

    /** Stop the hub because the context is about to be stopped or paused. */
    void pause() {
        this.paused = true;
        this.ready.countDown();
        stop();
    }

    /** Restart a paused hub, now that all other beans are running again. */
    void resume() {
        if (this.paused) {
            start();
            this.paused = false;
            takeChildren();
        }
    }

    private void startChildren() {
        if (this.hub.isCallOnly()) {
            return;
        }
        this.sources.begin(this.hub, this.operations, this.hub.run().requests()::startListed, this.store,
                this.hub.run().view());
    }

    /** Stop the hub, and return once its children are handed over or stopped. */
    @Override
    public synchronized void stop() {
        if (this.running) {
            this.running = false;
            this.sources.end();
            runShutdownStep(this.hub::stop);
        }
    }

    /**
     * Spring does not stop a bean that it destroys together with one of its dependencies.
     */
    @Override
    public void destroy() {
        if (this.running) {
            log.warn("Hub {} is stopping because Spring is destroying a bean that it depends on.", this.hub.id());
        }
        pause();
    }

    /**
     * Apply a step to several hubs at once, so that they do not wait for each other's
     * running work.
     */
    static void stopAll(Collection<HubLifecycle> hubs, Consumer<HubLifecycle> step) {
        if (hubs.size() == 1) {
            hubs.forEach(step);
            return;
        }
        CompletableFuture
            .allOf(hubs.stream()
                .map((hub) -> CompletableFuture.runAsync(() -> step.accept(hub),
                        Threads.platform("processhub-" + hub.hub.id() + "-stop")::start))
                .toArray(CompletableFuture[]::new))
            .join();
    }

    /** A shutdown step with a timeout. */
    private interface ShutdownStep {

        void within(Duration timeout) throws InterruptedException;

    }

    private void runShutdownStep(ShutdownStep step) {
        // Use another thread if the caller may be a child, which the step would
        // interrupt. All child threads are daemon threads.
        if (Thread.currentThread().isDaemon()) {
            runOnNewThread(step);
        }
        else {
            runOnThisThread(step);
        }
    }

    private void runOnThisThread(ShutdownStep step) {
        try {
            step.within(this.shutdownTimeout);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            log.warn("Interrupted while handing over children. Other members will take them over.");
        }
    }

    /**
     * Run the step on another thread and wait for it, ignoring interrupts. If a child is
     * closing the application, the step interrupts that child, and this must not abort
     * the handover of the other children.
     */
    private void runOnNewThread(ShutdownStep step) {
        Thread stopping = Threads.virtual("processhub-" + this.hub.id() + "-stop").start(() -> runOnThisThread(step));
        while (stopping.isAlive()) {
            try {
                stopping.join();
            }
            catch (InterruptedException ex) {
                log.debug("Ignoring the interrupt of a child that is closing the application");
            }
        }
    }

}
