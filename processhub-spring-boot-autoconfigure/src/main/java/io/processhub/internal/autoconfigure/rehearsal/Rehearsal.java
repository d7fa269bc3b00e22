package io.processhub.internal.autoconfigure.rehearsal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.LogMuting;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.time.Time;
import org.slf4j.Logger;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;

/**
 * Runs the steps of the rehearsal within a timeout, and logs the result. It runs before
 * the application's beans exist, so it cannot reach them through JVM-wide registries such
 * as that of Micrometer's context propagation.
 */
public final class Rehearsal implements BeanFactoryPostProcessor {

    /** The property with the timeout. Zero skips the rehearsal. */
    static final String SECONDS = "io.processhub.rehearsal-seconds";

    /** Running out of memory could end the training run. The members need about 50 MB. */
    private static final long MIN_HEAP_MB = 100;

    private static final Logger log = EscapingLogger.of(Rehearsal.class);

    private final Environment environment;

    private final Class<?> autoConfiguration;

    private final CompletableFuture<Duration> result = new CompletableFuture<>();

    private volatile String step = "startup";

    public Rehearsal(Environment environment, Class<?> autoConfiguration) {
        this.environment = environment;
        this.autoConfiguration = autoConfiguration;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        Duration timeout = Duration.ofSeconds(this.environment.getProperty(SECONDS, Long.class, 30L));
        if (!timeout.isPositive()) {
            return;
        }
        if (Runtime.getRuntime().maxMemory() < MIN_HEAP_MB << 20) {
            log.warn(
                    "The rehearsal is skipped, because it needs more than {} MB of heap. The cache will be less effective.",
                    MIN_HEAP_MB);
            return;
        }
        log.info("Training run: rehearsing with temporary members on loopback, for up to {} s.", timeout.toSeconds());
        if (log.isDebugEnabled()) {
            runWithin(timeout);
        }
        else {
            // The deliberate crash would otherwise log errors.
            LogMuting.run("io.processhub.internal", () -> LogMuting.run("com.hazelcast", () -> runWithin(timeout)));
        }
        if (this.result.isCompletedExceptionally()) {
            log.warn(
                    "The rehearsal did not finish its {}: {}. The training run continues, but its cache may be less"
                            + " effective. Ignore any further messages from its temporary members. Set {} to allow more"
                            + " time, or logging.level.{} to debug for details.",
                    this.step, this.result.exceptionNow().toString(), SECONDS, Rehearsal.class.getPackageName());
        }
        else {
            log.info("Rehearsed starts, calls, a takeover, a join and a leave in {} ms.",
                    this.result.resultNow().toMillis());
        }
    }

    private void runWithin(Duration timeout) {
        long begin = Time.nanos();
        Thread thread = Threads.platform("processhub-rehearsal").start(() -> run(timeout));
        try {
            try {
                // Reserve a tenth of the time for stopping the members.
                this.result.get(timeout.toMillis() * 9 / 10, TimeUnit.MILLISECONDS);
            }
            catch (ExecutionException ex) {
                log.debug("The rehearsal failed", ex);
            }
            catch (TimeoutException ex) {
                abort(thread, ex);
            }
            thread.join(timeout.minus(Time.since(begin)));
        }
        catch (InterruptedException ex) {
            abort(thread, ex);
            Thread.currentThread().interrupt();
        }
    }

    private void abort(Thread thread, Exception cause) {
        if (this.result.completeExceptionally(cause)) {
            thread.interrupt();
        }
    }

    private void run(Duration timeout) {
        long begin = Time.nanos();
        try (RehearsalCluster cluster = new RehearsalCluster(this.autoConfiguration,
                RehearsalProperties.of(this.environment))) {
            cluster.join(3);
            begin("starts");
            cluster.startChildren(timeout.dividedBy(8));
            begin("calls");
            cluster.callChildren(timeout.dividedBy(20));
            // The takeover matters most if the time runs out.
            begin("takeover");
            cluster.killOldest();
            cluster.callChildren(timeout.dividedBy(60));
            begin("join");
            cluster.join(1);
            begin("leave");
            cluster.stopOldest();
            this.result.complete(Time.since(begin));
        }
        catch (InterruptedException | ExecutionException | RuntimeException | LinkageError ex) {
            this.result.completeExceptionally(ex);
        }
    }

    private void begin(String step) throws InterruptedException {
        // The previous step may have consumed the interrupt.
        if (this.result.isDone()) {
            throw new InterruptedException();
        }
        log.debug("Rehearsing the {}", step);
        this.step = step;
    }

}
