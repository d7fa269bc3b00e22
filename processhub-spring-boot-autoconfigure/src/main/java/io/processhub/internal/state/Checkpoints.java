package io.processhub.internal.state;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;

import io.processhub.ChildKey;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.StateClaim;
import io.processhub.internal.runtime.StateStore;
import org.slf4j.Logger;

/**
 * Manages the checkpoint writes of all children on this member, and limits how many
 * writes are in flight. If a child ends with an unwritten checkpoint, this class retains
 * the checkpoint in case the child restarts on this member. This class is thread-safe.
 */
public final class Checkpoints {

    private static final Logger log = EscapingLogger.of(Checkpoints.class);

    /** The maximum number of background writes in flight. */
    static final int MAX_CONCURRENT_WRITES = 256;

    /**
     * How long an unwritten checkpoint is retained in case its child restarts on this
     * member.
     */
    private static final Duration RETENTION = Duration.ofMinutes(10);

    private final StateSettings settings;

    private final StateCodec bytes;

    private final Semaphore permits = new Semaphore(MAX_CONCURRENT_WRITES, true);

    private final Map<ChildKey, CheckpointWriter> retained = new ConcurrentHashMap<>();

    private final LongAdder taken = new LongAdder();

    private final LongAdder written = new LongAdder();

    private final LongAdder refused = new LongAdder();

    private final LongAdder failed = new LongAdder();

    public Checkpoints(StateSettings settings) {
        this.settings = settings;
        this.bytes = new StateCodec(settings.serializer(), settings.maxStateSize());
    }

    public StateStore store() {
        return this.settings.store();
    }

    public EntitySettings entities() {
        return this.settings.entities();
    }

    public StateCodec bytes() {
        return this.bytes;
    }

    public HandoverSettings handover() {
        return this.settings.handover();
    }

    /**
     * Return the writer for a claim. If the child has restarted under the same claim, the
     * writer still holds any checkpoint that was left unwritten.
     */
    public CheckpointWriter lane(StateClaim claim, StateStore store) {
        CheckpointWriter earlier = this.retained.remove(claim.key());
        return (earlier != null && earlier.claim().equals(claim)) ? earlier : new CheckpointWriter(claim, store, this);
    }

    /**
     * Retain the writer of a child that has ended, if it has an unwritten checkpoint. The
     * writer is reused if the child restarts under the same claim.
     */
    public void retain(CheckpointWriter lane) {
        long now = System.nanoTime();
        this.retained.values().removeIf((other) -> now - other.leftAt() > RETENTION.toNanos());
        if (!lane.isClean()) {
            lane.left(now);
            this.retained.put(lane.claim().key(), lane);
        }
    }

    /** Return the semaphore that limits background writes. */
    Semaphore permits() {
        return this.permits;
    }

    void failed(StateClaim claim, Throwable failure) {
        this.failed.increment();
        log.debug("Failed to write the state of child {}; will retry.", claim.key(), failure);
    }

    void taken() {
        this.taken.increment();
    }

    void written() {
        this.written.increment();
    }

    /**
     * Count a checkpoint that could not be serialized or was rejected because another
     * claim owns the child.
     */
    public void refused() {
        this.refused.increment();
    }

    public CheckpointCounts counts() {
        return new CheckpointCounts(this.taken.sum(), this.written.sum(), this.refused.sum(), this.failed.sum());
    }

}
