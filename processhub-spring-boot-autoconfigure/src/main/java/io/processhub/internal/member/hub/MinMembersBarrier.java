package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.function.IntSupplier;

import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.startup.StartupWait;
import io.processhub.internal.support.time.Polling;
import org.slf4j.Logger;

import org.springframework.context.ApplicationStartupAware;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.metrics.ApplicationStartup;
import org.springframework.core.metrics.StartupStep;

/**
 * Delays the start of the hub until enough members are connected or a timeout expires.
 * Members that start simultaneously may need some time to discover each other, and would
 * otherwise each start the same children. Blocks the application's startup thread.
 */
public final class MinMembersBarrier implements SmartLifecycle, ApplicationStartupAware {

    private static final Logger log = EscapingLogger.of(MinMembersBarrier.class);

    private final IntSupplier members;

    private final int minMembers;

    private final Duration timeout;

    private final Runnable alive;

    private final Precondition precondition;

    private ApplicationStartup startup = ApplicationStartup.DEFAULT;

    private volatile boolean running;

    /** A further condition for starting the hub. */
    @FunctionalInterface
    public interface Precondition {

        /** Wait until the condition holds, and run the callback before any waiting. */
        void await(Runnable waiting) throws InterruptedException;

    }

    /**
     * Create a barrier.
     * @param members supplies the number of connected members, including this one
     * @param minMembers the number of members to wait for
     * @param timeout the timeout
     * @param alive marks the application as live although it is still starting, because a
     * service registry may list only live instances
     * @param precondition awaited last, when the peers have been discovered
     */
    public MinMembersBarrier(IntSupplier members, int minMembers, Duration timeout, Runnable alive,
            Precondition precondition) {
        this.members = members;
        this.minMembers = minMembers;
        this.timeout = timeout;
        this.alive = alive;
        this.precondition = precondition;
    }

    @Override
    public void setApplicationStartup(ApplicationStartup startup) {
        this.startup = startup;
    }

    /**
     * Start before the hub but after the web server, because some service registries list
     * an application only once its web server is running.
     */
    @Override
    public int getPhase() {
        return HubLifecycle.PHASE - 1;
    }

    @Override
    public boolean isPauseable() {
        return false;
    }

    @Override
    public void start() {
        this.running = true;
        try {
            awaitMembers();
            this.precondition.await(this.alive);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while waiting for other members", ex);
        }
    }

    private void awaitMembers() throws InterruptedException {
        if (isComplete()) {
            return;
        }
        log.info("Waiting for {} members before starting children ({} connected, timeout {})", this.minMembers,
                this.members.getAsInt(), this.timeout);
        this.alive.run();
        if (!await()) {
            log.warn("Only {} of {} members are connected after {}. Starting children without the others. If the "
                    + "missing members are running, check that discovery also lists members that are not "
                    + "ready yet.", this.members.getAsInt(), this.minMembers, this.timeout);
        }
    }

    private boolean await() throws InterruptedException {
        StartupStep step = this.startup.start("processhub.members.await");
        try (StartupWait _ = StartupWait.begin()) {
            return Polling.await(this::isComplete, this.timeout);
        }
        finally {
            step.end();
        }
    }

    private boolean isComplete() {
        return this.members.getAsInt() >= this.minMembers;
    }

    @Override
    public void stop() {
        this.running = false;
    }

    @Override
    public boolean isRunning() {
        return this.running;
    }

}
