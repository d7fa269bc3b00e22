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

/** The monitors that run on this member, and what they found. */
@Component
public final class RunningMonitors {

    private static final Logger log = LoggerFactory.getLogger(RunningMonitors.class);

    private final Map<ChildKey, UptimeMonitor> running = new ConcurrentHashMap<>();

    private final ObjectProvider<FencedResults> database;

    private final AtomicBoolean failing = new AtomicBoolean();

    RunningMonitors(ObjectProvider<FencedResults> database) {
        this.database = database;
    }

    /** Makes what an incarnation finds visible. */
    void add(ChildKey key, UptimeMonitor monitor) {
        this.running.put(key, monitor);
    }

    /**
     * Stores the last result of a monitor if there is a database. On a thread that nobody
     * interrupts: that would break a connection which somebody else uses next.
     */
    void store(ChildContext<?> child, CallResult result) throws InterruptedException {
        FencedResults results = this.database.getIfAvailable();
        if (results != null) {
            ChildKey monitor = child.key();
            long epoch = child.epoch();
            Thread.ofVirtual().name("store").start(() -> store(results, monitor, epoch, result)).join();
        }
    }

    /** Monitors go on while the database is away. */
    private void store(FencedResults results, ChildKey monitor, long epoch, CallResult result) {
        try {
            if (!results.store(monitor, epoch, result)) {
                log.info("monitor {}: a result under epoch {} was refused, a later epoch has written", monitor, epoch);
            }
            if (this.failing.compareAndSet(true, false)) {
                log.info("results are stored again");
            }
        }
        catch (DataAccessException ex) {
            if (this.failing.compareAndSet(false, true)) {
                log.warn("results are not stored for now", ex);
            }
        }
    }

    /** Forgets an incarnation that ends, but not a later one. */
    void remove(ChildKey key, UptimeMonitor monitor) {
        this.running.remove(key, monitor);
    }

    Optional<History> find(ChildKey key) {
        return Optional.ofNullable(this.running.get(key)).map(UptimeMonitor::exportState);
    }

    /** What these monitors found, but for those that do not run here, or not yet. */
    public Map<String, History> found(List<String> monitors) {
        Map<String, History> found = new HashMap<>();
        monitors.forEach((id) -> find(ChildKey.of(id)).ifPresent((history) -> found.put(id, history)));
        return found;
    }

}
