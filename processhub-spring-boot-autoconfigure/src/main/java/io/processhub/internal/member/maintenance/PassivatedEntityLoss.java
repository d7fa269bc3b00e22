package io.processhub.internal.member.maintenance;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.StateLostEvent;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.protocol.EntityMessage;
import io.processhub.internal.execution.entity.DueWork;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.member.request.StatusOverlayRegistry;
import io.processhub.internal.storage.state.Checkpoints;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.storage.store.ReplicatedStateStore;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.runtime.StoredState;

/**
 * Reports that entities without a database were lost while they were passivated, or
 * together with their member. Their IDs are lost with them, so this member remembers a
 * sample. It reports only if one of those is still missing after the members of a short
 * partition would have returned. It is polled only with a quorum, by one thread.
 */
public final class PassivatedEntityLoss implements DueWork.Source {

    private static final int SAMPLE_SIZE = 200;

    private static final int GRACE_POLLS = 30;

    private final StatusOverlayRegistry registry;

    private final Checkpoints checkpoints;

    private final List<String> types;

    /** Entities that were active, and may have a state. */
    private final Set<ChildKey> seen = new HashSet<>();

    private final Set<ChildKey> stored = new HashSet<>();

    /**
     * The cluster time of the first loss of a partition that has not been judged, or 0.
     */
    private final AtomicLong lostAt = new AtomicLong();

    /**
     * Local entities that were written since the last poll, which may already be
     * passivated.
     */
    private final Set<ChildKey> written = ConcurrentHashMap.newKeySet();

    private boolean listed;

    /**
     * Had no state at the last poll. The loss of their partition may not have been
     * reported yet.
     */
    private final Set<ChildKey> empty = new HashSet<>();

    private int polls;

    public PassivatedEntityLoss(StatusOverlayRegistry registry, Checkpoints checkpoints, ChildTypes types) {
        this.registry = registry;
        this.checkpoints = checkpoints;
        this.types = types.entityTypes(Object.class)
            .stream()
            .filter((type) -> !checkpoints.store().isDurable(type) && types.hasState(type))
            .toList();
        if (!this.types.isEmpty()) {
            checkpoints.onWritten(this::written);
        }
    }

    private void written(ChildKey key) {
        if (this.written.size() < SAMPLE_SIZE && EntityKeys.isEntity(key)
                && this.types.contains(EntityKeys.type(key))) {
            this.written.add(key);
        }
    }

    /**
     * Record that all copies of a part of the map are unreachable. May be called from any
     * thread.
     */
    void partitionLost() {
        this.lostAt.compareAndSet(0, this.checkpoints.store().memory().newLineage(false).origin());
    }

    @Override
    public void idle() {
        this.polls = 0;
    }

    @Override
    public void poll() {
        ReplicatedStateStore map = (ReplicatedStateStore) this.checkpoints.store().memory();
        if (this.lostAt.get() == 0 || this.polls == 0) {
            sample(map);
        }
        if (this.lostAt.get() != 0 && ++this.polls >= GRACE_POLLS) {
            this.stored.addAll(this.seen);
            if (this.stored.removeIf((key) -> map.hasLostPartitionOf(key) && isMissing(map, key))) {
                this.checkpoints.lost(null, StateLostEvent.Cause.NO_COPY);
            }
            this.stored.removeAll(this.seen);
            this.seen.clear();
            this.polls = 0;
            this.lostAt.set(0);
        }
    }

    private void sample(ReplicatedStateStore map) {
        for (String type : this.listed ? List.<String>of() : this.types) {
            Objects.requireNonNull(map.catalog())
                .list(new EntityCatalog.Range(EntityKeys.prefixOf(type), "", 100))
                .stream()
                .filter((entity) -> entity.state() != null)
                .forEach((entity) -> this.stored.add(entity.key()));
        }
        this.listed = true;
        for (ChildKey key : List.copyOf(this.written)) {
            if (this.written.remove(key) && (hasRoom() || this.stored.contains(key))) {
                this.seen.add(key);
            }
        }
        Map<ChildKey, Optional<ChildRecord>> active = this.registry
            .findEntities(Stream.concat(this.seen.stream(), this.stored.stream()).distinct().toList());
        Set<ChildKey> wasEmpty = Set.copyOf(this.empty);
        this.empty.clear();
        for (ChildKey key : List.copyOf(this.seen)) {
            if (Optional.empty().equals(active.get(key)) && this.lostAt.get() == 0) {
                StoredState state = map.peek(key);
                if (state != null && StateCopy.of(state).hasContent()) {
                    this.seen.remove(key);
                    this.stored.add(key);
                }
                else if (wasEmpty.contains(key)) {
                    this.seen.remove(key);
                    this.stored.remove(key);
                }
                else {
                    this.empty.add(key);
                }
            }
        }
        this.stored.stream()
            .filter((key) -> active.getOrDefault(key, Optional.empty()).isPresent())
            .forEach(this.seen::add);
        if (hasRoom()) {
            Consumer<ChildRecord> add = (row) -> {
                if (hasRoom() && this.types.contains(row.spec().type())) {
                    this.seen.add(row.key());
                }
            };
            this.registry.forEachRecord(add);
            Set<String> inUse = new HashSet<>();
            StatusOverlayRegistry.count(this.registry, (row, _) -> inUse.add(row.spec().type()));
            this.types.stream()
                .filter(inUse::contains)
                .forEach((type) -> this.registry
                    .listInRanges((_) -> true,
                            new EntityMessage.EntityFilter("", EntityKeys.prefixOf(type), "", SAMPLE_SIZE))
                    .records()
                    .forEach(add));
        }
    }

    private boolean hasRoom() {
        return this.seen.size() + this.stored.size() < SAMPLE_SIZE;
    }

    private boolean isMissing(ReplicatedStateStore map, ChildKey key) {
        StateCopy entry = map.check(new StateClaim(key, EntityKeys.START_ID, 0)).toCompletableFuture().join();
        if (entry != null && entry.discarded()) {
            // The check has cleared the mark.
            this.checkpoints.lost(key, StateLostEvent.Cause.CONFLICT);
        }
        return entry == null
                || entry.lineage().origin() >= this.lostAt.get() && entry.lineage().deletedAt() < this.lostAt.get();
    }

}
