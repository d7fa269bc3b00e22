package io.processhub.internal.erasure;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.internal.entity.EntityMaintenance;
import io.processhub.internal.mailbox.HubCommand;
import io.processhub.internal.protocol.EntityRanges;
import io.processhub.internal.size.Size;
import io.processhub.internal.store.DurableStateStore;
import io.processhub.internal.store.EntityCatalog;
import io.processhub.internal.store.ErasureStore;
import io.processhub.internal.store.ErasureStore.EntityRow;
import io.processhub.internal.store.HubStores;
import io.processhub.internal.store.StateCopy;
import io.processhub.internal.store.StateQueries;
import io.processhub.internal.type.ChildClient;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * Erases entities. Used by one thread.
 * <p>
 * The row of a passivated entity is deleted without activating it. An entity that is
 * active or has no row is deleted by a call, which also ends its instance, updates its
 * range's list and fences its entry in the state map.
 */
final class EntityEraser {

    private static final Size PAGE = Size.of("EntityEraser.PAGE", 200);

    private final ErasureScope scope;

    private final @Nullable ErasureStore store;

    private final ErasureHost host;

    private final EntityMaintenance maintenance;

    /** The entities that a call has deleted. Their empty rows are not counted again. */
    private final Set<ChildKey> called = new HashSet<>();

    private long passivated;

    EntityEraser(ErasureScope scope, @Nullable ErasureStore store, ErasureHost host, EntityMaintenance maintenance) {
        this.scope = scope;
        this.store = store;
        this.host = host;
        this.maintenance = maintenance;
    }

    long entities() {
        return this.called.size() + this.passivated;
    }

    void erase(Pass pass) {
        for (String type : types()) {
            deleteByCalls(this.host.listActive(this.scope.prefixIn(type)), pass);
            deleteByCalls(findRemembered(type), pass);
            eraseWithoutRows(type, pass);
            if (this.store != null) {
                eraseRows(this.store, type, pass);
            }
            pass.add(this.maintenance.eraseRetentionPosition(type, this.host.texts(), this.scope::hasEntity) ? 1 : 0);
        }
    }

    private Set<String> types() {
        Set<String> types = new TreeSet<>();
        String given = this.scope.selector().type();
        if (given != null) {
            types.add(given);
        }
        else if (this.scope.selector().prefix() != null) {
            types.addAll(this.host.entityTypes());
            if (this.store != null) {
                types.addAll(this.store.findTypes());
            }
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
        return ranges.stream().flatMap((range) -> this.host.rememberedIn(range).stream()).toList();
    }

    /** Erase the states in memory or in a custom store. */
    private void eraseWithoutRows(String type, Pass pass) {
        HubStores stores = this.maintenance.settings().store();
        for (StateQueries source : isDefinedOnlyElsewhere(type) ? stores.all() : List.of(stores.forType(type))) {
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
            page = catalog.list(new EntityCatalog.Range(this.scope.prefixIn(type), after, PAGE.get()))
                .stream()
                .map(EntityCatalog.Listed::key)
                .toList();
            deleteByCalls(page, pass);
        }
        while (page.size() == PAGE.get());
    }

    private void deleteByCalls(List<ChildKey> candidates, Pass pass) {
        Stream<ChildKey> selected = candidates.stream().filter((key) -> this.scope.hasEntity(key.value())).distinct();
        for (List<ChildKey> page : selected.gather(Gatherers.windowFixed(PAGE.get())).toList()) {
            this.host.requireChanges();
            pass.add(page.size());
            this.called.addAll(pass.send(this.host, page, HubCommand.DELETE, ChildClient.TIMEOUT));
            // This interrupts work that has blocked the call. It also waits for the
            // deleted instances, which the next pass would otherwise activate again.
            this.host.passivate(page);
        }
    }

    private void eraseRows(ErasureStore rows, String type, Pass pass) {
        ChildKey single = this.scope.single();
        if (single != null) {
            EntityRow row = rows.findEntity(single);
            if (row != null) {
                deleteRows(rows, List.of(row), pass);
            }
            else {
                rows.deleteKeys(single);
            }
            return;
        }
        List<EntityRow> page = List.of();
        do {
            this.host.requireChanges();
            page = rows.readEntities(this.scope.prefixIn(type), page.isEmpty() ? null : page.getLast(), PAGE.get());
            deleteRows(rows, page, pass);
        }
        while (page.size() == PAGE.get());
    }

    /**
     * An activation after the lookup raises the epoch that was read before it, so no
     * instance is left with the state of a deleted row.
     */
    private void deleteRows(ErasureStore rows, List<EntityRow> page, Pass pass) {
        List<EntityRow> selected = page.stream().filter((row) -> this.scope.hasEntity(row.key().value())).toList();
        pass.add(selected.size());
        Set<ChildKey> active = this.host.findActive(selected.stream().map(EntityRow::key).toList());
        this.passivated += rows.deleteEntities(selected.stream().filter((row) -> !active.contains(row.key())).toList())
            .stream()
            .filter((key) -> !this.called.contains(key))
            .count();
    }

}
