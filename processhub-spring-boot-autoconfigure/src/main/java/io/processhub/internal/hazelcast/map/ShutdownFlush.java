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
import io.processhub.hazelcast.map.StoreRefusal;
import io.processhub.internal.runtime.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * What a member still has to write when it ends, mostly the last one. Hazelcast does that
 * on the thread that ends the member, and tries each entry several times, however long
 * that takes. Here all of them together wait only so long for a store that takes nothing;
 * what is left then counts as written, and the log says how much it was.
 */
public final class ShutdownFlush implements LifecycleListener, HazelcastInstanceAware {

    public static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Logger log = EscapingLogger.of(ShutdownFlush.class);

    private final Duration patience;

    private final Set<ChildKey> missing = new HashSet<>();

    private final List<Runnable> deferred = new ArrayList<>();

    private volatile @Nullable Thread ending;

    private volatile @Nullable HazelcastInstance member;

    private @Nullable Long takenLast;

    private String reason = "";

    /**
     * Those of a member that has not ended.
     * @param patience how long the store may take nothing
     */
    public ShutdownFlush(Duration patience) {
        this.patience = patience;
    }

    @Override
    public void setHazelcastInstance(HazelcastInstance member) {
        this.member = member;
    }

    @Override
    public void stateChanged(LifecycleEvent event) {
        if (event.getState() == LifecycleState.SHUTTING_DOWN) {
            this.ending = Thread.currentThread();
        }
        else if (event.getState() == LifecycleState.SHUTDOWN) {
            this.deferred.forEach(Runnable::run);
            this.deferred.clear();
            reportMissing();
        }
    }

    /** Return whether the current thread is shutting the member down. */
    boolean isShuttingDown() {
        return Thread.currentThread() == this.ending;
    }

    /** Run an action on the current thread at the end of the shutdown. */
    void defer(Runnable action) {
        this.deferred.add(action);
    }

    private void reportMissing() {
        if (!this.missing.isEmpty()) {
            log.error("the last states of {} children are not in the database, they will go on from older ones: {}",
                    this.missing.size(), this.reason);
            this.missing.clear();
        }
    }

    /** Whether the member ends, and leaves this to another one that has it by now. */
    boolean areLeftToOthers(StateKey key) {
        HazelcastInstance used = this.member;
        if (used == null || !isShuttingDown()) {
            return false;
        }
        Member owner = used.getPartitionService().getPartition(key).getOwner();
        return owner != null && !owner.localMember();
    }

    /**
     * Writes something of these children, or leaves it.
     * @throws StoreRefusal if it is to be tried again
     */
    void write(Collection<ChildKey> children, Runnable write) {
        if (!isShuttingDown()) {
            write.run();
            return;
        }
        try {
            await(write);
            this.takenLast = System.nanoTime();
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
        long now = System.nanoTime();
        if (this.takenLast == null) {
            this.takenLast = now;
        }
        return this.takenLast + this.patience.toNanos() - now;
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
            throw new StoreRefusal("no answer within " + this.patience.toSeconds() + " s");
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
