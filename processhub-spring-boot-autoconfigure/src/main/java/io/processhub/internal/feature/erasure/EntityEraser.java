package io.processhub.internal.feature.erasure;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.ProcessHubException;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.execution.entity.EntityMaintenance;
import io.processhub.internal.storage.store.DurableStateStore;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.storage.store.ErasureStore;
import io.processhub.internal.storage.store.ErasureStore.EntityRow;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.storage.store.KeyOwners;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.internal.storage.store.StateQueries;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.time.Time;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * Erases entities. Used by one thread.
 * <p>
 * The row of a passivated entity is deleted without activating it. An entity that is
 * active or has no row is deleted by a call, which also ends its instance, updates its
 * range's list and fences its entry in the state map.
 * <p>
 * A read creates an instance and an empty row again. After the first pass, these are
 * still deleted, but do not count as found, or a reader would prevent the erasure's end.
 */
final class EntityEraser {

    private static final Size PAGE = Size.of("EntityEraser.PAGE", 200);

    private final ErasureScope scope;

    private final @Nullable ErasureStore store;

    private final ErasureHost host;

    private final EntityMaintenance maintenance;

    /** The entities that a call has deleted. Their empty rows are not counted again. */
    private final Set<ChildKey> called = new HashSet<>();

    /** The deleted entities that did not count as found. */
    final Set<ChildKey> withoutState = new HashSet<>();

    private long passivated;

    private int passes;

    private boolean dryRun;

    /** Names the entity that was last found active, as a part of a sentence. */
    String example = "";

    EntityEraser(ErasureScope scope, @Nullable ErasureStore store, ErasureHost host, EntityMaintenance maintenance) {
        this.scope = scope;
        this.store = store;
        this.host = host;
        this.maintenance = maintenance;
    }

    long entities() {
        return this.called.size() + this.passivated;
    }

    /** Count the selected entities. This object erases nothing afterward. */
    void countOnly() {
        this.dryRun = true;
        this.called.addAll(listActive());
        eraseStored(new Pass());
    }

    List<ChildKey> listActive() {
        return definedTypes().stream()
            .map((type) -> this.scope.prefixIn(EntityKeys.PREFIX, type))
            .flatMap((prefix) -> this.host.listActive(prefix).stream())
            .filter((key) -> this.scope.hasEntity(key.value()))
            .toList();
    }

    void eraseStored(Pass pass) {
        for (String type : definedTypes()) {
            deleteByCalls(findRemembered(type), pass);
            eraseWithoutRows(type, pass);
        }
        Set<String> types = types(EntityKeys.PREFIX);
        ErasureStore rows = this.store;
        ChildKey single = this.scope.single();
        if (rows != null && single != null) {
            eraseRows(rows, single, pass);
        }
        else if (rows != null) {
            types.forEach((type) -> eraseRows(rows, this.scope.prefixIn(EntityKeys.PREFIX, type), pass));
            // These come second, because the passivation of an empty entity adds one.
            types(KeyOwners.PREFIX)
                .forEach((type) -> eraseRows(rows, this.scope.prefixIn(KeyOwners.PREFIX, type), pass));
        }
        if (this.dryRun) {
            return;
        }
        for (String type : types) {
            Predicate<String> selected = this.scope::hasEntity;
            pass.add(limited(() -> this.maintenance.eraseRetentionPosition(type, this.host.texts(), selected)) ? 1 : 0);
        }
        this.passes++;
    }

    /** Calls and deliveries would otherwise wait for a connection behind all erasures. */
    private <T> T limited(Supplier<T> statements) {
        return this.host.statements().run(statements);
    }

    private Set<String> definedTypes() {
        String given = this.scope.selector().type();
        return (given != null) ? Set.of(given)
                : (this.scope.selector().prefix() != null) ? this.host.entityTypes() : Set.of();
    }

    /** Return the selected types, including those that only the database has. */
    private Set<String> types(String root) {
        Set<String> types = new TreeSet<>(definedTypes());
        if (this.store != null && this.scope.selector().type() == null && this.scope.selector().prefix() != null) {
            types.addAll(limited(() -> Objects.requireNonNull(this.store).findTypes(root)));
        }
        return types;
    }

    /** Only a member with a type's class knows how its entities are stored. */
    private boolean isDefinedOnlyElsewhere(String type) {
        return !this.maintenance.types().names().contains(type) && this.host.entityTypes().contains(type);
    }

    private List<ChildKey> findRemembered(String type) {
        if (!this.maintenance.types().worksUncalled(type) && !isDefinedOnlyElsewhere(type)) {
            return List.of();
        }
        ChildKey single = this.scope.single();
        List<ChildKey> ranges = (single != null) ? List.of(EntityRanges.of(single)) : EntityRanges.allOf(type);
        return ranges.stream()
            .gather(Gatherers.mapConcurrent(ranges.size(), this.host::rememberedIn))
            .flatMap(List::stream)
            .toList();
    }

    private List<? extends StateQueries> storesOf(String type) {
        HubStores stores = this.maintenance.settings().store();
        return isDefinedOnlyElsewhere(type) ? stores.all() : List.of(stores.forType(type));
    }

    /** Erase the states in memory or in a custom store. */
    private void eraseWithoutRows(String type, Pass pass) {
        for (StateQueries source : storesOf(type)) {
            if (this.store == null || !(source instanceof DurableStateStore)) {
                eraseFrom(source, type, pass);
            }
        }
    }

    private void eraseFrom(StateQueries source, String type, Pass pass) {
        ChildKey single = this.scope.single();
        if (single != null) {
            StoredState state = source.peek(single);
            if (state != null && StateCopy.of(state).hasContent()) {
                deleteByCalls(List.of(single), pass);
            }
            return;
        }
        EntityCatalog catalog = Objects.requireNonNull(source.catalog());
        List<ChildKey> page = List.of();
        do {
            String after = page.isEmpty() ? "" : page.getLast().value();
            page = catalog
                .list(new EntityCatalog.Range(this.scope.prefixIn(EntityKeys.PREFIX, type), after, PAGE.get()))
                .stream()
                .map(EntityCatalog.Listed::key)
                .toList();
            deleteByCalls(page, pass);
        }
        while (page.size() == PAGE.get());
    }

    void deleteByCalls(List<ChildKey> candidates, Pass pass) {
        Stream<ChildKey> selected = candidates.stream().filter((key) -> this.scope.hasEntity(key.value())).distinct();
        if (this.dryRun) {
            selected.forEach(this.called::add);
            return;
        }
        for (List<ChildKey> page : selected.gather(Gatherers.windowFixed(PAGE.get())).toList()) {
            this.host.requireChanges();
            List<ChildKey> found = (this.passes == 0) ? page : findWithState(page);
            pass.add(found.size());
            this.called.addAll(found);
            page.stream().filter((key) -> !found.contains(key)).forEach(this.withoutState::add);
            this.example = " (last active entity: '" + page.getLast() + "')";
            long begin = Time.nanos();
            delete(page, pass);
            // Ending an instance takes about as many round trips as deleting its state.
            awaitEnd(page, Time.since(begin).multipliedBy(2).plusSeconds(this.passes + 1L));
        }
    }

    private List<ChildKey> findWithState(List<ChildKey> entities) {
        return definedTypes().stream()
            .flatMap((type) -> storesOf(type).stream())
            .distinct()
            .flatMap((source) -> limited(() -> source.peekAll(entities)).entrySet().stream())
            .filter((stored) -> StateCopy.of(stored.getValue()).hasContent())
            .map(Map.Entry::getKey)
            .toList();
    }

    private void delete(List<ChildKey> entities, Pass pass) {
        Map<ChildKey, CompletableFuture<?>> calls = new LinkedHashMap<>();
        entities.forEach((entity) -> calls.put(entity, this.host.delete(entity)));
        for (CompletableFuture<?> call : calls.values()) {
            try {
                call.join();
            }
            catch (CompletionException ex) {
                pass.failed(Objects.requireNonNullElse(ex.getCause(), ex));
                if (ex.getCause() instanceof ChildCallException failure
                        && (failure.reason() == ChildCallException.Reason.TIMED_OUT
                                || failure.reason() == ChildCallException.Reason.OVERLOADED)) {
                    // Interrupt the work that is in the way.
                    this.host.passivate(calls.entrySet()
                        .stream()
                        .filter((other) -> other.getValue().state() != Future.State.SUCCESS)
                        .map(Map.Entry::getKey)
                        .toList());
                }
            }
        }
    }

    /**
     * The next pass would activate an entity again by deleting an instance that is still
     * ending. The wait is limited, because new traffic may have replaced that instance.
     */
    private void awaitEnd(List<ChildKey> deleted, Duration timeout) {
        long end = Time.after(timeout);
        Set<ChildKey> active = this.host.findActive(deleted);
        while (!active.isEmpty() && !Time.hasPassed(end)) {
            Erasure.pause(this.scope.selector());
            active = this.host.findActive(active);
        }
    }

    private void eraseRows(ErasureStore rows, ChildKey entity, Pass pass) {
        List<EntityRow> found = limited(() -> rows.findEntity(entity));
        if (found.isEmpty() && !this.dryRun) {
            this.host.requireChanges();
            // Stored keys may lack their owner.
            limited(() -> {
                rows.deleteKeys(entity);
                return true;
            });
        }
        deleteRows(rows, found, pass);
    }

    private void eraseRows(ErasureStore rows, String prefix, Pass pass) {
        List<EntityRow> page = List.of();
        do {
            EntityRow after = page.isEmpty() ? null : page.getLast();
            page = limited(() -> rows.readEntities(prefix, after, PAGE.get()));
            deleteRows(rows, page, pass);
        }
        while (page.size() == PAGE.get());
    }

    /**
     * An activation after the lookup raises the epoch that was read before it, so no
     * instance is left with the state of a deleted row.
     */
    private void deleteRows(ErasureStore rows, List<EntityRow> page, Pass pass) {
        List<EntityRow> selected = page.stream()
            .filter((row) -> this.scope.hasEntity(KeyOwners.entityOf(row.key()).value()))
            .toList();
        if (this.dryRun) {
            this.passivated += selected.stream()
                .filter((row) -> EntityKeys.isEntity(row.key()) && !this.called.contains(row.key()))
                .count();
            return;
        }
        // This follows the read, because the member may have been frozen before it.
        this.host.requireChanges();
        Set<ChildKey> empty = selected.stream()
            .filter((row) -> this.passes > 0 && row.empty() && EntityKeys.isEntity(row.key()))
            .map(EntityRow::key)
            .collect(Collectors.toSet());
        pass.add(selected.size() - empty.size());
        this.withoutState.addAll(empty);
        Set<ChildKey> active = this.host
            .findActive(selected.stream().map(EntityRow::key).filter(EntityKeys::isEntity).toList());
        List<EntityRow> idle = selected.stream().filter((row) -> !active.contains(row.key())).toList();
        List<ChildKey> deleted = limited(() -> rows.deleteEntities(idle));
        for (ChildKey key : deleted) {
            if (EntityKeys.isEntity(key)) {
                this.passivated += (this.called.contains(key) || empty.contains(key)) ? 0 : 1;
                this.host.deleted(key);
            }
        }
        // An open transaction may be storing a state in an empty row.
        if (deleted.size() < idle.size() && pass.isClean()) {
            pass.failed(new ProcessHubException("A transaction has locked or changed the row of a selected entity."));
        }
    }

}
