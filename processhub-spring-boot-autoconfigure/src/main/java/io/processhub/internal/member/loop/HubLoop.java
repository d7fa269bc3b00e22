package io.processhub.internal.member.loop;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.processhub.internal.core.coordination.HubCoordinator;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.slf4j.Logger;

/**
 * The event loop of a hub: the single thread that owns its state. Each iteration passes
 * the queued inputs to the coordinator as one batch, and executes the actions that the
 * coordinator returns.
 */
public final class HubLoop {

    private static final Logger log = EscapingLogger.of(HubLoop.class);

    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(100);

    /**
     * The time without progress after which this member may be outdated. No normal
     * iteration takes this long, and other members may soon consider this member lost.
     */
    private static final Duration LONG_PAUSE = Duration.ofSeconds(4);

    /**
     * The number of {@link #checkBlocked} calls that occur within {@link #LONG_PAUSE},
     * unless the JVM is paused.
     */
    private static final int BLOCKED_CHECKS = 40;

    private final String hubId;

    private final LoopQueue queue = new LoopQueue();

    private final HubCoordinator coordinator;

    private Consumer<List<Effect>> effects = (_) -> {
    };

    private final InstantSource clock;

    private final Thread thread;

    private final BatchLimit limit;

    private final LoopLag lag = new LoopLag(Time.leaseNanos());

    private volatile long awokeAt = Time.leaseNanos();

    /** Whether a pause was detected and the coordinator has not processed it yet. */
    private volatile boolean resuming;

    /**
     * The number of {@link #checkBlocked} calls during the current or most recent
     * iteration.
     */
    private final AtomicInteger watchdogChecks = new AtomicInteger();

    private volatile boolean deciding;

    private volatile boolean running = true;

    public HubLoop(String hubId, HubCoordinator coordinator, InstantSource clock) {
        this.hubId = hubId;
        this.coordinator = coordinator;
        this.clock = clock;
        this.limit = new BatchLimit(coordinator.leaseDuration());
        this.thread = Threads.platform("processhub-" + hubId).newThread(this::run);
    }

    /**
     * Start to process the inputs, including those that were posted earlier.
     * @param effects executes the coordinator's actions and must not block
     */
    public void start(Consumer<List<Effect>> effects) {
        this.effects = effects;
        this.thread.start();
    }

    /**
     * Return the longest time that an input recently had to wait for the loop. May be
     * called from any thread.
     */
    public Duration lag() {
        return this.lag.longest(Time.leaseNanos());
    }

    void post(CoordinatorInput signal) {
        this.queue.post(signal);
    }

    /** Stop the loop and wait for its thread. Queued inputs are discarded. */
    public void stop() throws InterruptedException {
        this.running = false;
        post(new CoordinatorInput.Tick());
        this.thread.join();
    }

    private void run() {
        this.awokeAt = Time.leaseNanos();

        Job watchdog = Job.every(Job.TICK, "check the event loop", this::checkBlocked).start(Scheduler.WATCHDOG);
        try {
            while (this.running) {
                decide(await());
            }
        }
        catch (InterruptedException ex) {
            // Exit the loop.
        }
        finally {
            watchdog.cancel();
        }
    }

    /**
     * Log a warning if the loop is blocked. Called ten times per second by a watchdog
     * thread. It counts these calls instead of measuring time, so that a pause of the
     * whole JVM is not mistaken for a blocked loop.
     */
    private void checkBlocked() {
        if (this.deciding && this.watchdogChecks.incrementAndGet() == BLOCKED_CHECKS) {
            Throwable place = new Throwable("Stack of the hub's thread");
            place.setStackTrace(this.thread.getStackTrace());
            log.warn("Hub {}: The hub's thread has been blocked for {} s, possibly by a custom strategy", this.hubId,
                    LONG_PAUSE.toSeconds(), place);
        }
    }

    /**
     * Process one batch of inputs. If that fails, the inputs are lost, and the periodic
     * check of all children makes up for them.
     */
    private void decide(List<CoordinatorInput> signals) throws InterruptedException {
        this.lag.begin(Time.leaseNanos());
        this.watchdogChecks.set(0);
        this.deciding = true;
        try {
            // The responses to votes must not wait for the reconciliation of children.
            boolean votes = LoopQueue.isVote(signals.getFirst());
            this.effects.accept(this.coordinator.on(signals, this.clock.instant(), votes ? 0 : this.limit.get()));
            if (!votes) {
                this.limit.record(Time.leaseNanos() - this.awokeAt, this.coordinator.hasBacklog());
            }
        }
        catch (RuntimeException | Error ex) {
            log.error("Failed to process {} inputs, starting with {}; the hub continues", signals.size(),
                    signals.getFirst(), ex);
            Thread.sleep(PAUSE_AFTER_FAILURE);
        }
        finally {
            this.deciding = false;
            this.resuming = false;
            this.lag.end(Time.leaseNanos());
        }
    }

    private List<CoordinatorInput> await() throws InterruptedException {
        Instant now = this.clock.instant();
        Instant latest = now.plus(MAX_WAIT);
        Instant due = this.coordinator.nextTick().isBefore(latest) ? this.coordinator.nextTick() : latest;
        List<CoordinatorInput> signals = this.queue.take(Math.max(0, Duration.between(now, due).toNanos()),
                2 * this.limit.get());
        long awake = Time.leaseNanos();
        this.resuming = isOverdue(awake);
        this.awokeAt = awake;
        if (this.resuming) {
            return Stream.concat(Stream.of(new CoordinatorInput.Resumed()), signals.stream()).toList();
        }
        return signals.isEmpty() ? List.of(new CoordinatorInput.Tick()) : signals;
    }

    /** Return whether the JVM was paused while the loop was working or waiting. */
    private boolean isOverdue(long now) {
        return now - this.awokeAt > LONG_PAUSE.toNanos() && this.watchdogChecks.get() < BLOCKED_CHECKS / 2;
    }

    /**
     * Return whether this member may be outdated after a pause, even if the calling
     * thread has resumed before the loop.
     */
    boolean isRejoining() {
        return this.running && (isOverdue(Time.leaseNanos()) || this.resuming || this.coordinator.isRejoining());
    }

}
