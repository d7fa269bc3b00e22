package io.processhub.internal.storage.state;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.LongConsumer;

import io.processhub.ChildStateException;
import io.processhub.StateLostEvent;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.storage.store.Lineage;
import io.processhub.internal.storage.store.ReplicatedStateStore;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.internal.storage.store.StateRow;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/** Loads the state of one instance of a child under one claim. Thread-safe. */
public final class StateLoader {

    private final StateClaim claim;

    private final Request request;

    private final Checkpoints checkpoints;

    private final StateOwner owner;

    private final LongConsumer superseded;

    /**
     * Whether the child has run before but started without a state, and that has not been
     * reported.
     */
    private volatile boolean startedEmpty;

    private volatile @Nullable CompletionStage<HubStores.Opened> prefetched;

    /** The last attempt to open the state, until the state has been loaded. */
    private volatile @Nullable CompletionStage<HubStores.Opened> lastOpening;

    private volatile @Nullable ChildState loaded;

    /** The origin that a history gets if the store has no entry. */
    private volatile long newOrigin;

    /**
     * What is known about the child.
     *
     * @param transactional whether it has a {@link io.processhub.State}
     * @param stampsWrites whether a retention needs the time of each write
     * @param resumed whether it has run before, so that a state is expected
     * @param stoppedAt when it was last stopped, or 0
     * @param called whether a call has activated it
     */
    public record Request(String type, boolean transactional, boolean stampsWrites, boolean resumed, long stoppedAt,
            boolean called) {
    }

    /**
     * Create a loader. The store is not accessed yet.
     * @param superseded restarts the child under a greater epoch than the given one
     */
    public StateLoader(StateClaim claim, Request request, Checkpoints checkpoints, StateOwner owner,
            LongConsumer superseded) {
        this.claim = claim;
        this.request = request;
        this.checkpoints = checkpoints;
        this.owner = owner;
        this.superseded = superseded;
    }

    /**
     * Begin to load the state, and return a stage after which {@link #load} does not
     * wait.
     */
    public CompletionStage<?> prefetch() {
        CompletionStage<HubStores.Opened> opening = open();
        this.prefetched = opening;
        this.lastOpening = opening;
        return opening;
    }

    private CompletionStage<HubStores.Opened> open() {
        return this.checkpoints.afterRemoval(this.claim.key()).thenCompose((_) -> {
            HubStores stores = this.checkpoints.store();
            Lineage lineage = stores.mapOf(this.request.type())
                .newLineage(this.owner.needsLease())
                .startedAs(this.request.resumed(), this.request.stoppedAt())
                .withCalled(this.request.called());
            this.newOrigin = (this.newOrigin != 0) ? this.newOrigin : lineage.origin();
            return stores.open(this.request.type(), this.claim.with(lineage), this.request.transactional());
        });
    }

    private HubStores.Opened awaitOpened() throws InterruptedException {
        long end = Time.after(this.checkpoints.entities().saveTimeout());
        for (int attempt = 1;; attempt++) {
            try {
                CompletionStage<HubStores.Opened> opening = Objects.requireNonNullElseGet(this.prefetched, this::open);
                this.prefetched = null;
                this.lastOpening = opening;
                return opening.toCompletableFuture().get();
            }
            catch (ExecutionException ex) {
                // An entity gives up, because its callers are waiting. The next call
                // starts a new attempt.
                boolean entity = ChildTraits.of(this.claim.key()).startsOnDemand();
                if (entity && Time.hasPassed(end)) {
                    throw new ChildStateException(this.claim.key(), "could not be loaded", ex.getCause());
                }
                if (!entity && attempt == 2) {
                    this.checkpoints.waitsForLoad(this.claim.key(), this.request.type(), ex);
                }
            }
            Thread.sleep(CheckpointWriter.retryDelay(attempt));
        }
    }

    /**
     * Return the state, loading it if necessary.
     * @param forRepair whether to accept truncated bytes
     * @throws InterruptedException if the child has to stop
     * @throws ChildStateException if the state cannot be read or is owned by a newer
     * claim
     */
    public ChildState load(boolean forRepair) throws InterruptedException {
        ChildState state = this.loaded;
        if (state != null) {
            return state;
        }
        HubStores.Opened opened = awaitOpened();
        StateCopy entry = opened.entry();
        if (entry.epoch() != this.claim.epoch() || entry.startId() != this.claim.startId()) {
            this.checkpoints.fence(this.owner, this.claim, entry.epoch(), this.superseded);
            throw new ChildStateException(this.claim.key(),
                    "the state is owned by another claim with epoch " + entry.epoch(), null);
        }
        if (entry.discarded()) {
            this.checkpoints.lost(this.claim.key(), StateLostEvent.Cause.CONFLICT);
        }
        state = new ChildState(this.claim, opened, this.checkpoints, this.owner, this.superseded, forRepair);
        if (this.request.stampsWrites() && state.row() == null) {
            state.change((journal) -> journal.stampWrites(this.checkpoints.entities().clock()::millis));
        }
        this.startedEmpty = this.request.resumed() && entry.bytes() == null && state.read(StateJournal::isEmpty)
                && entry.lineage().origin() >= this.newOrigin;
        reportLoss();
        this.loaded = state;
        this.lastOpening = null;
        return state;
    }

    /** Return whether a thread waits for the store in {@link #load}. */
    public boolean isLoading() {
        CompletionStage<?> opening = (this.prefetched == null) ? this.lastOpening : null;
        return opening != null && opening.toCompletableFuture().state() != Future.State.SUCCESS;
    }

    public long epoch() {
        return this.claim.epoch();
    }

    public @Nullable ChildState loaded() {
        return this.loaded;
    }

    /**
     * Remove the row of an ended entity if it is empty, even if it is still being opened.
     * Never blocks. After a failure, the row is left to the next search for empty rows.
     */
    public void removeEmptyRow() {
        CompletionStage<HubStores.Opened> opening = this.lastOpening;
        ChildState state = this.loaded;
        if (state != null && !state.isInMap()) {
            this.checkpoints.removing(this.claim.key(), state.removeIfEmpty(true));
        }
        else if (opening != null && this.checkpoints.store().isDurable(this.request.type())) {
            this.checkpoints.removing(this.claim.key(), opening.<Boolean>thenCompose((opened) -> {
                if (opened.store() instanceof StateRow row && opened.entry().epoch() == this.claim.epoch()
                        && !opened.entry().hasContent()) {
                    return row.delete(this.claim.key(), this.claim.epoch()).thenApply((_) -> true);
                }
                return CompletableFuture.completedFuture(false);
            }));
        }
    }

    private synchronized boolean takeStartedEmpty() {
        boolean taken = this.startedEmpty;
        this.startedEmpty = false;
        return taken;
    }

    private void reportLoss() {
        if (this.startedEmpty && this.checkpoints.store().mapOf(this.request.type()) instanceof ReplicatedStateStore map
                && map.hasLostPartitionOf(this.claim.key()) && this.owner.holdsClaim() && takeStartedEmpty()) {
            this.checkpoints.lost(this.claim.key(), StateLostEvent.Cause.NO_COPY);
        }
    }

    /**
     * Check that the store still has the loaded state. May block while the lease is
     * renewed.
     */
    public CompletionStage<?> verify() {
        reportLoss();
        ChildState state = this.loaded;
        return (state != null && state.isWritable() && this.owner.isActive()) ? state.writer().verify()
                : CompletableFuture.allOf();
    }

}
