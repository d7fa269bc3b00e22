package io.processhub.sample;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.sample.incident.Incidents;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;

/**
 * Passes the results of checks on to the result table and to incidents, if those are
 * enabled. Failures are only logged, so monitors outlast a database outage.
 */
@Component
final class ResultRecorder {

    private static final Logger log = LoggerFactory.getLogger(ResultRecorder.class);

    private final @Nullable Incidents incidents;

    private final ObjectProvider<FencedResults> database;

    private final AtomicBoolean failing = new AtomicBoolean();

    ResultRecorder(ObjectProvider<FencedResults> database, @Nullable Incidents incidents) {
        this.database = database;
        this.incidents = incidents;
    }

    /** Store a monitor's latest result. */
    void store(ChildContext<?> child, CallResult result) throws InterruptedException {
        FencedResults results = this.database.getIfAvailable();
        ChildKey monitor = child.key();
        long epoch = child.epoch();
        if (results != null) {
            write(null, () -> {
                if (!results.store(monitor, epoch, result)) {
                    log.info("The database rejected a result of monitor {} (epoch {}) because a newer instance of the "
                            + "monitor has already stored a result.", monitor, epoch);
                }
            }).join();
        }
    }

    /**
     * Report a monitor's latest result to its incident, without waiting for the database.
     * @param repeated whether the previous check had the same outcome
     */
    void report(String monitor, CallResult result, boolean repeated, History history, Runnable onFailure) {
        Incidents target = this.incidents;
        String failure = result.isUp() ? null : Objects.toString(result.error(), "Status " + result.status());
        if (target != null && !repeated) {
            write(onFailure, () -> {
                // A monitor that has never failed needs no entity.
                if (history.up() < history.calls() || target.find(monitor).isPresent()) {
                    target.report(monitor, result.time(), failure);
                }
            });
        }
        else if (target != null && failure != null) {
            write(null, () -> target.reopen(monitor, result.time(), failure));
        }
    }

    /** Resolve the incident of a failing monitor that has ended, if it was removed. */
    void endedWhileDown(String monitor) {
        Incidents target = this.incidents;
        if (target != null) {
            write(null, () -> target.resolveIfRemoved(monitor));
        }
    }

    /**
     * Start a write on a thread that is never interrupted, because an interrupt would
     * break the pooled connection for its next user.
     */
    private Thread write(@Nullable Runnable onFailure, Runnable work) {
        return Thread.ofVirtual().name("store").start(() -> {
            try {
                work.run();
                if (this.failing.compareAndSet(true, false)) {
                    log.info("Results are being stored in the database again.");
                }
            }
            catch (RuntimeException ex) {
                if (this.failing.compareAndSet(false, true)) {
                    log.warn("Failed to store a result in the database. Checks continue.", ex);
                }
                if (onFailure != null) {
                    onFailure.run();
                }
            }
        });
    }

}
