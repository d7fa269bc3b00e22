package io.processhub.internal.hub;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.processhub.internal.child.VirtualThreadSchedulerTuner;
import io.processhub.internal.coordination.HubCoordinator;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The one thread that owns a hub's state, and its mailbox. Whatever piles up in the
 * mailbox is decided on together.
 */
final class HubLoop {

    private static final Logger log = EscapingLogger.of(HubLoop.class);

    private static final Duration LONGEST_WAIT = Duration.ofSeconds(1);

    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(100);

    /**
     * Others may miss a member soon after that; a round and the wait for it take less.
     */
    private static final Duration LONG_PAUSE = Duration.ofSeconds(4);

    /** So many fit into that time, if the process does not stand still meanwhile. */
    private static final int MANY_LOOKS = 40;

    private final String hubId;

    private final LoopQueue mailbox = new LoopQueue();

    private final HubCoordinator coordinator;

    private final Consumer<List<Effect>> effects;

    private final InstantSource clock;

    private final Thread thread;

    private final LoopLag lag = new LoopLag(System.nanoTime());

    private @Nullable Instant awokeAt;

    /** How often somebody has looked since the round began that goes on, or was last. */
    private final AtomicInteger looks = new AtomicInteger();

    private volatile boolean deciding;

    private volatile boolean running = true;

    /**
     * Loop that is not started yet.
     * @param effects carries out effects; must not block
     */
    HubLoop(String hubId, HubCoordinator coordinator, Consumer<List<Effect>> effects, InstantSource clock) {
        this.hubId = hubId;
        this.coordinator = coordinator;
        this.effects = effects;
        this.clock = clock;
        this.thread = Threads.platform("processhub-" + hubId).newThread(this::run);
    }

    void start() {
        this.thread.start();
    }

    /** Longest time lately until a signal was heard. May be asked from any thread. */
    Duration lag() {
        return this.lag.longest(System.nanoTime());
    }

    void post(CoordinatorInput signal) {
        this.mailbox.post(signal);
    }

    /** Ends the loop and waits for it; signals still in the mailbox are not heard. */
    void stop() throws InterruptedException {
        this.running = false;
        post(new CoordinatorInput.Tick());
        this.thread.join();
    }

    private void run() {
        Runnable look = this::look;
        VirtualThreadSchedulerTuner.OF_JVM.add(look);
        try {
            while (this.running) {
                decide(await());
            }
        }
        catch (InterruptedException ex) {
            // ends
        }
        finally {
            VirtualThreadSchedulerTuner.OF_JVM.remove(look);
        }
    }

    /** Ten times a second, by a thread that stands still when the process does. */
    private void look() {
        if (this.deciding && this.looks.incrementAndGet() == MANY_LOOKS) {
            Throwable place = new Throwable("here it is");
            place.setStackTrace(this.thread.getStackTrace());
            log.warn(
                    "hub {}: nothing has been decided on this member for {} s, as the hub's thread is held up, perhaps by a strategy of the application",
                    this.hubId, LONG_PAUSE.toSeconds(), place);
        }
    }

    /**
     * A failure loses what was heard in this round; the periodic comparison makes up for
     * it.
     */
    private void decide(List<CoordinatorInput> signals) throws InterruptedException {
        this.lag.begin(System.nanoTime());
        this.looks.set(0);
        this.deciding = true;
        try {
            this.effects.accept(this.coordinator.on(signals, this.clock.instant()));
        }
        catch (RuntimeException | Error ex) {
            log.error("hub loop: could not handle {} signals, the first of them {}; the hub goes on", signals.size(),
                    signals.getFirst(), ex);
            Thread.sleep(PAUSE_AFTER_FAILURE);
        }
        finally {
            this.deciding = false;
            this.lag.end(System.nanoTime());
        }
    }

    private List<CoordinatorInput> await() throws InterruptedException {
        Instant now = this.clock.instant();
        Instant latest = now.plus(LONGEST_WAIT);
        Instant due = this.coordinator.nextTick().isBefore(latest) ? this.coordinator.nextTick() : latest;
        List<CoordinatorInput> signals = this.mailbox.take(Math.max(0, Duration.between(now, due).toNanos()));
        tellPause(this.clock.instant());
        return signals.isEmpty() ? List.of(new CoordinatorInput.Tick()) : signals;
    }

    /** Whatever the loop was doing when its process stood still. */
    private void tellPause(Instant now) {
        Instant before = this.awokeAt;
        this.awokeAt = now;
        if (before != null && before.plus(LONG_PAUSE).isBefore(now) && this.looks.get() < MANY_LOOKS / 2) {
            log.warn(
                    "hub {}: this member did not run for {} s: its process was paused, or the machine had no time for it",
                    this.hubId, Duration.between(before, now).toSeconds());
        }
    }

}
