package io.processhub.internal.member.maintenance;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.child.ChildThreads;
import io.processhub.internal.execution.entity.DueWork;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.feature.range.LocalRanges;
import io.processhub.internal.storage.state.Checkpoints;
import io.processhub.internal.storage.store.DurableStateStore;
import io.processhub.internal.storage.store.ReplicatedStateStore;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.slf4j.Logger;

/**
 * Compares the running children with the state store after a membership change. A child
 * that does not write would otherwise never notice that its state was lost, replaced in a
 * merge, or deleted on the other side of a partition. Also purges the records of old
 * deletions. This class is thread-safe.
 */
public final class StateMaintenance {

    private static final Logger log = EscapingLogger.of(StateMaintenance.class);

    private static final Size MAX_CONCURRENT_CHECKS = Size.of("StateMaintenance.MAX_CONCURRENT_CHECKS", 256);

    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private static final long PURGE_INTERVAL = Duration.ofMinutes(10).toNanos();

    private final ChildThreads children;

    private final LocalRanges ranges;

    private final Checkpoints checkpoints;

    /**
     * Whether the next comparison includes the states that no change of the members can
     * affect.
     */
    private final AtomicBoolean includesRows = new AtomicBoolean();

    private final boolean entitiesInMemory;

    /** Whether the maps are being merged, so that states only seem to be missing. */
    private final BooleanSupplier merging;

    private final Set<String> introduced = ConcurrentHashMap.newKeySet();

    private final Set<ChildKey> failed = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean due = new AtomicBoolean();

    private final PassivatedEntityLoss passivated;

    private volatile long purgedAt = Time.nanos();

    private volatile Runnable unsubscribe = () -> {
    };

    private final Job job = Job.onDemand(Job.TICK, "check the stored states", this::check).blocking();

    public StateMaintenance(ChildThreads children, LocalRanges ranges, Checkpoints checkpoints, ChildTypes types,
            BooleanSupplier merging, PassivatedEntityLoss passivated) {
        this.passivated = passivated;
        this.merging = merging;
        this.children = children;
        this.ranges = ranges;
        this.checkpoints = checkpoints;
        this.entitiesInMemory = types.entityTypes(Object.class)
            .stream()
            .anyMatch((type) -> !checkpoints.store().isDurable(type));
    }

    public Job job() {
        return this.job;
    }

    public void open() {
        if (this.checkpoints.store().memory() instanceof ReplicatedStateStore map) {
            this.unsubscribe = map.onPartitionLost(() -> {
                this.passivated.partitionLost();
                request();
            });
        }
    }

    /** Return the check of the passivated entities, if any are kept only in memory. */
    public Optional<DueWork.Source> passivated() {
        return (this.entitiesInMemory && this.checkpoints.store().memory() instanceof ReplicatedStateStore)
                ? Optional.of(this.passivated) : Optional.empty();
    }

    public void verifySoon() {
        this.includesRows.set(true);
        request();
    }

    public void close() {
        this.unsubscribe.run();
    }

    public void nodesChanged(List<String> nodes) {
        this.introduced.retainAll(nodes);
        request();
    }

    /**
     * A node that rejoins after a partition introduces itself once its maps have been
     * merged.
     */
    public void introduced(String node) {
        if (this.introduced.add(node)) {
            // Without a quorum, the other side may have changed the rows.
            this.includesRows.compareAndSet(false, !this.children.host().lease().isRequired());
            this.due.set(true);
            this.job.runWithin(Duration.ZERO);
        }
    }

    private void request() {
        this.due.set(true);
        this.job.wake();
    }

    /** Run the comparison that is due, and return whether another one is. */
    private boolean check() throws InterruptedException {
        if (!this.merging.getAsBoolean()) {
            verify();
        }
        return this.due.get() || !this.failed.isEmpty();
    }

    private Set<ChildKey> affected() {
        this.ranges.verify();
        boolean all = this.includesRows.getAndSet(false);
        Set<ChildKey> keys = new HashSet<>(this.children.keysWithRecords());
        if (all || this.entitiesInMemory) {
            this.children.keysInRanges()
                .stream()
                .filter((key) -> all
                        || !(this.checkpoints.store().mapOf(EntityKeys.type(key)) instanceof DurableStateStore))
                .forEach(keys::add);
        }
        return keys;
    }

    private void verify() throws InterruptedException {
        Set<ChildKey> keys = this.due.getAndSet(false) ? affected() : Set.copyOf(this.failed);
        this.failed.removeAll(keys);
        Semaphore permits = new Semaphore(MAX_CONCURRENT_CHECKS.get());
        for (ChildKey key : keys) {
            permits.acquire();
            CompletableFuture.completedFuture(key)
                .thenCompose(this.children::verifyState)
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        log.debug("Failed to check the stored state of child {}; will retry.", key, failure);
                        this.failed.add(key);
                    }
                    permits.release();
                });
        }
        permits.acquire(MAX_CONCURRENT_CHECKS.get());
        if (!this.failed.isEmpty()) {
            Thread.sleep(RETRY_DELAY);
        }
    }

    /**
     * Occasionally purge the deletions that precede a time. Called by the hub's loop;
     * never blocks.
     */
    public void expire(Instant before) {
        if (this.entitiesInMemory && Time.nanos() - this.purgedAt > PURGE_INTERVAL
                && this.checkpoints.store().memory() instanceof ReplicatedStateStore map) {
            this.purgedAt = Time.nanos();
            Threads.virtual("processhub-purge").start(() -> {
                try {
                    map.purgeDeletions(before);
                }
                catch (RuntimeException ex) {
                    log.info("Failed to purge the records of deleted entities; will retry: {}",
                            FailureText.withRoot(ex));
                }
            });
        }
    }

}
