package io.processhub.internal.storage.state;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

import io.processhub.ChildKey;
import io.processhub.StateLostEvent;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateStore;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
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

    private final MemoryBudget memory;

    private final LastErrors lastErrors = new LastErrors();

    private final Semaphore permits = new Semaphore(MAX_CONCURRENT_WRITES, true);

    private final Map<ChildKey, Retained> retained = new ConcurrentHashMap<>();

    private final Map<ChildKey, CompletableFuture<?>> removals = new ConcurrentHashMap<>();

    private volatile long nextExpiry = Time.nanos();

    private final LongAdder taken = new LongAdder();

    private final LongAdder written = new LongAdder();

    private final LongAdder refused = new LongAdder();

    private final LongAdder failed = new LongAdder();

    private final LongAdder missing = new LongAdder();

    private final LongAdder conflicts = new LongAdder();

    private final LogThrottle throttle = new LogThrottle(log);

    private final Consumer<StateLostEvent> losses;

    private final Set<List<String>> warnings = ConcurrentHashMap.newKeySet();

    private volatile Consumer<ChildKey> writeListener = (_) -> {
    };

    private record Retained(CheckpointWriter writer, long until) {
    }

    public Checkpoints(StateSettings settings) {
        this(settings, (_) -> {
        });
    }

    public Checkpoints(StateSettings settings, Consumer<StateLostEvent> losses) {
        this.losses = losses;
        this.memory = new MemoryBudget(settings.entities().maxMemory());
        this.settings = settings;
        this.bytes = new StateCodec(settings.serializer(), settings.maxStateSize());
    }

    public StateSettings settings() {
        return this.settings;
    }

    /** Store an error of a durable entity for operators. Never blocks. */
    public void recordError(ChildKey key, String error) {
        this.lastErrors.record(Objects.requireNonNull(store().database()), key,
                entities().clock().instant() + " " + error);
    }

    /** Record that the empty row of an ended entity is being removed. */
    void removing(ChildKey key, CompletionStage<?> removal) {
        CompletableFuture<?> ended = removal.handle((_, _) -> true).toCompletableFuture();
        this.removals.put(key, ended);
        var _ = ended.thenRun(() -> this.removals.remove(key, ended));
    }

    /**
     * Return a stage after which a row may be opened. A restart keeps its epoch, so a
     * pending removal would also match the row of the new instance.
     */
    CompletionStage<?> afterRemoval(ChildKey key) {
        return this.removals.getOrDefault(key, CompletableFuture.allOf());
    }

    public MemoryBudget memory() {
        return this.memory;
    }

    public HubStores store() {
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
        Retained earlier = this.retained.remove(claim.key());
        return (earlier != null && earlier.writer().claim().equals(claim)) ? earlier.writer()
                : new CheckpointWriter(claim, store, this);
    }

    /**
     * Retain the writer of a child that has ended, if it has an unwritten checkpoint. The
     * writer is reused if the child restarts under the same claim.
     */
    public void retain(CheckpointWriter lane) {
        if (Time.hasPassed(this.nextExpiry)) {
            this.nextExpiry = Time.after(Duration.ofSeconds(1));
            this.retained.values().removeIf((other) -> Time.hasPassed(other.until()));
        }
        if (!lane.isClean()) {
            this.retained.put(lane.claim().key(), new Retained(lane, Time.after(RETENTION)));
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

    /**
     * Log, count and publish the loss of a state.
     * @param key the child, or {@code null} for an unknown set of passivated entities
     */
    public void lost(@Nullable ChildKey key, StateLostEvent.Cause cause) {
        boolean conflict = cause == StateLostEvent.Cause.CONFLICT;
        (conflict ? this.conflicts : this.missing).increment();
        String subject = (key != null) ? "child " + key : "some passivated entities";
        String format = conflict
                ? "The state of {} differed between the sides of a network partition, or between two starts"
                        + " of that ID. One state was kept, and changes to the other may be lost. A durable child with a State"
                        + " cannot have such a conflict."
                : "Any saved state of {} is lost, because all members that held it are down or unreachable."
                        + " Calls that need it find an empty state. It is restored if one of them was only disconnected. To keep more copies,"
                        + " raise processhub.cluster.backups, spread the members over zones, or "
                        + ((store().durable() != null) ? "make the type durable." : "set processhub.durability.store.");
        if (!this.throttle.warn(key != null, format, subject)) {
            log.info("Lost state of {}: {}", subject, cause);
        }
        this.losses.accept(new StateLostEvent(key, cause));
    }

    /** Log, count and publish that the database has lost commits. */
    public void databaseWentBack() {
        this.missing.increment();
        log.error(
                "The database has lost commits that it had confirmed, probably in a failover or a restore. Their states, idempotency keys and messages are lost together with their SQL. This member's children and watches now reload what is stored. To prevent such a loss in a failover, use synchronous replication.");
        this.losses.accept(new StateLostEvent(null, StateLostEvent.Cause.NO_COPY));
    }

    /**
     * Stop an instance whose state a newer epoch owns. A merge fences many at once.
     * @param restart restarts the child under a greater epoch than the given one
     */
    void fence(StateOwner owner, StateClaim claim, long by, LongConsumer restart) {
        owner.fence();
        this.throttle.warn("fenced",
                "Child {} was fenced: the store no longer has its state as this instance knows it (stored epoch {}, local epoch {}). Stopping the local instance."
                        + " Under processhub.partition-tolerance.strategy=divergence, this also happens if the other side of a network partition has started the child.",
                claim.key(), by, claim.epoch());
        restart.accept(by);
    }

    /** Log that a child cannot load its state, which affects many children at once. */
    void waitsForLoad(ChildKey key, String type, Throwable failure) {
        this.throttle.warn(type, "Child {} is waiting for its state, which could not be loaded; will retry: {}", key,
                FailureText.withRoot(failure));
    }

    /** Log a warning about a child, unless it has been logged for the same subject. */
    public void warnOnce(String subject, String format, ChildKey key) {
        if (this.warnings.add(List.of(subject, format))) {
            log.warn(format + " This is logged once for {}.", key, subject);
        }
    }

    void taken() {
        this.taken.increment();
    }

    /**
     * Add a listener for stored changes. It is called under a lock, and must not block.
     */
    public synchronized void onWritten(Consumer<ChildKey> listener) {
        this.writeListener = this.writeListener.andThen(listener);
    }

    void written(ChildKey key) {
        this.written.increment();
        this.writeListener.accept(key);
    }

    /**
     * Count a checkpoint that could not be serialized or was rejected because another
     * claim owns the child.
     */
    public void refused() {
        this.refused.increment();
    }

    public CheckpointCounts counts() {
        return new CheckpointCounts(this.taken.sum(), this.written.sum(), this.refused.sum(), this.failed.sum(),
                this.missing.sum(), this.conflicts.sum());
    }

}
