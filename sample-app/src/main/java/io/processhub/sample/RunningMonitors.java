package io.processhub.sample;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.dao.DataAccessException;
import org.springframework.stereotype.Component;

/** Tracks the monitors that run on this member and gives access to their results. */
@Component
public final class RunningMonitors {

    private static final Logger log = LoggerFactory.getLogger(RunningMonitors.class);

    private final Map<ChildKey, UptimeMonitor> running = new ConcurrentHashMap<>();

    private final ObjectProvider<FencedResults> database;

    private final AtomicBoolean failing = new AtomicBoolean();

    RunningMonitors(ObjectProvider<FencedResults> database) {
        this.database = database;
    }

    void add(ChildKey key, UptimeMonitor monitor) {
        this.running.put(key, monitor);
    }

    /**
     * Store a monitor's latest result if a database is configured. The write runs on a
     * separate thread that is never interrupted, because an interrupt would break the
     * pooled connection for its next user.
     */
    void store(ChildContext<?> child, CallResult result) throws InterruptedException {
        FencedResults results = this.database.getIfAvailable();
        if (results != null) {
            ChildKey monitor = child.key();
            long epoch = child.epoch();
            Thread.ofVirtual().name("store").start(() -> store(results, monitor, epoch, result)).join();
        }
    }

    /**
     * Write the result. Failures are only logged, so monitors outlast a database outage.
     */
    private void store(FencedResults results, ChildKey monitor, long epoch, CallResult result) {
        try {
            if (!results.store(monitor, epoch, result)) {
                log.info("The database rejected a result of monitor {} (epoch {}) because a newer instance of the "
                        + "monitor has already stored a result.", monitor, epoch);
            }
            if (this.failing.compareAndSet(true, false)) {
                log.info("Results are being stored in the database again.");
            }
        }
        catch (DataAccessException ex) {
            if (this.failing.compareAndSet(false, true)) {
                log.warn("Failed to store a result in the database (sample.database). Checks continue.", ex);
            }
        }
    }

    /**
     * Remove a monitor, unless it has restarted and its new bean is already registered.
     */
    void remove(ChildKey key, UptimeMonitor monitor) {
        this.running.remove(key, monitor);
    }

    Optional<History> find(ChildKey key) {
        return Optional.ofNullable(this.running.get(key)).map(UptimeMonitor::exportState);
    }

    /**
     * Return the histories of the given monitors by ID, omitting monitors that are not
     * running on this member.
     */
    public Map<String, History> histories(List<String> monitors) {
        Map<String, History> found = new HashMap<>();
        monitors.forEach((id) -> find(ChildKey.of(id)).ifPresent((history) -> found.put(id, history)));
        return found;
    }

}
