package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.core.LifecycleEvent;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import com.hazelcast.core.LifecycleListener;
import io.processhub.ChildKey;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Limits how long a member that shuts down tries to write the pending states of children
 * to the database. This mainly affects the last member of the cluster. Hazelcast writes
 * these states on the shutdown thread and retries each one several times, without a
 * timeout. This class gives up once no write has succeeded for a given time. The
 * remaining states are then dropped, and their number is logged.
 */
public final class ShutdownFlush implements LifecycleListener, HazelcastInstanceAware {

    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger log = EscapingLogger.of(ShutdownFlush.class);

    private final Duration timeout;

    private final Set<ChildKey> missing = new HashSet<>();

    private final List<Runnable> deferred = new ArrayList<>();

    private volatile @Nullable Thread shutdownThread;

    private volatile @Nullable HazelcastInstance member;

    private @Nullable Long lastSuccess;

    private String reason = "";

    /**
     * Create an instance for a member that is still running.
     * @param timeout how long to wait after the last successful write
     */
    public ShutdownFlush(Duration timeout) {
        this.timeout = timeout;
    }

    @Override
    public void setHazelcastInstance(HazelcastInstance member) {
        this.member = member;
    }

    @Override
    public void stateChanged(LifecycleEvent event) {
        if (event.getState() == LifecycleState.SHUTTING_DOWN) {
            this.shutdownThread = Thread.currentThread();
        }
        else if (event.getState() == LifecycleState.SHUTDOWN) {
            this.deferred.forEach(Runnable::run);
            this.deferred.clear();
            reportMissing();
        }
    }

    /** Return whether the current thread is shutting the member down. */
    boolean isShuttingDown() {
        return Thread.currentThread() == this.shutdownThread;
    }

    /** Run an action on the current thread at the end of the shutdown. */
    void defer(Runnable action) {
        this.deferred.add(action);
    }

    private void reportMissing() {
        if (!this.missing.isEmpty()) {
            log.error(
                    "Failed to write the latest states of {} children to the database. These children will resume from the states that were last written. Cause: {}",
                    this.missing.size(), this.reason);
            this.missing.clear();
        }
    }

    /**
     * Return whether this member is shutting down and another member now owns the key.
     */
    boolean hasNewOwner(StateKey key) {
        HazelcastInstance used = this.member;
        if (used == null || !isShuttingDown()) {
            return false;
        }
        Member owner = used.getPartitionService().getPartition(key).getOwner();
        return owner != null && !owner.localMember();
    }

    /**
     * Execute a write for the given children. During shutdown, drop it if the timeout has
     * expired.
     * @throws StoreRefusal if the write should be retried
     */
    void write(Collection<ChildKey> children, Runnable write) {
        if (!isShuttingDown()) {
            write.run();
            return;
        }
        try {
            await(write);
            this.lastSuccess = Time.nanos();
            this.missing.removeAll(children);
        }
        catch (StoreRefusal ex) {
            this.missing.addAll(children);
            this.reason = String.valueOf(ex.getMessage());
            if (timeLeft() > 0) {
                throw ex;
            }
        }
    }

    private long timeLeft() {
        long now = Time.nanos();
        if (this.lastSuccess == null) {
            this.lastSuccess = now;
        }
        return this.lastSuccess + this.timeout.toNanos() - now;
    }

    private void await(Runnable write) {
        long left = timeLeft();
        if (left <= 0) {
            throw new StoreRefusal(this.reason);
        }
        FutureTask<?> task = new FutureTask<>(write, null);
        Thread.ofVirtual().name("processhub-last-writes").start(task);
        try {
            task.get(left, TimeUnit.NANOSECONDS);
        }
        catch (TimeoutException ex) {
            task.cancel(true);
            throw new StoreRefusal("no response within " + this.timeout.toSeconds() + " s");
        }
        catch (ExecutionException ex) {
            Throwable cause = (ex.getCause() != null) ? ex.getCause() : ex;
            throw new StoreRefusal(String.valueOf(cause.getMessage()));
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new StoreRefusal("interrupted");
        }
    }

}
