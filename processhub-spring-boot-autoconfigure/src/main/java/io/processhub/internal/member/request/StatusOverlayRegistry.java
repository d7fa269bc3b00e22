package io.processhub.internal.member.request;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.Hub;
import io.processhub.internal.cluster.records.SortedRecords;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.key.ScheduleKeys;
import io.processhub.internal.core.protocol.EntityMessage;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.status.EntityListing;
import io.processhub.internal.execution.child.ChildThreads;
import io.processhub.internal.feature.range.EntityDirectory;
import org.jspecify.annotations.Nullable;

/**
 * The registry as applications and operators see it. It shows the active entities in
 * place of their ranges, so its lookups may wait for other members. Without a quorum, or
 * after the hub has stopped, the status of local children is no longer written to the
 * registry, so it is derived from their threads instead. Thread-safe.
 */
public final class StatusOverlayRegistry implements Hub.Registry {

    private final MemberId self;

    private final RegistryView view;

    private final SortedRecords sorted;

    private final ChildThreads threads;

    private final EntityRequests entities;

    private final BooleanSupplier upToDate;

    /**
     * Create an instance.
     * @param upToDate whether the status of local children is being written to the
     * registry
     */
    public StatusOverlayRegistry(MemberId self, RegistryView view, SortedRecords sorted, ChildThreads threads,
            EntityRequests entities, BooleanSupplier upToDate) {
        this.self = self;
        this.view = view;
        this.sorted = sorted;
        this.threads = threads;
        this.entities = entities;
        this.upToDate = upToDate;
    }

    /**
     * Return the record of a child, even a stopped one, or {@code null} if none exists.
     */
    public @Nullable ChildRecord row(ChildKey key) {
        if (EntityKeys.isEntity(key)) {
            return this.entities.find(key).orElse(null);
        }
        ChildRecord row = this.view.get(key);
        return (row == null || this.upToDate.getAsBoolean()) ? row : overlay(row);
    }

    @Override
    public Optional<ChildRecord> find(ChildKey key) {
        return Optional.ofNullable(row(key)).filter((row) -> !row.isRemoved());
    }

    /**
     * Look up many entities at once. The result has no entry for an entity whose member
     * does not respond.
     */
    public Map<ChildKey, Optional<ChildRecord>> findEntities(Collection<ChildKey> keys) {
        Map<ChildKey, Optional<ChildRecord>> found = new ConcurrentHashMap<>();
        keys.stream().filter((key) -> !EntityKeys.isEntity(key)).forEach((key) -> found.put(key, this.view.find(key)));
        this.entities
            .manage(EntityMessage.Action.FIND, keys.stream().filter((key) -> !found.containsKey(key)).toList(),
                    EntityDirectory.LOOKUP_TIMEOUT)
            .forEach((key, result) -> result.thenAccept((row) -> found.put(key, row)).handle((_, _) -> true).join());
        return found;
    }

    /**
     * Return the records after an ID lazily in key order, including those of stopped
     * children. As in {@link #withTag}, a tag also selects dormant schedules.
     */
    public Stream<ChildRecord> recordsAfter(String id, @Nullable String tag) {
        boolean current = this.upToDate.getAsBoolean();
        return this.sorted.after(id)
            .filter((row) -> (tag != null) ? row.spec().tags().contains(tag) : isShown(row))
            .map((row) -> current ? row : overlay(row));
    }

    /** Return the stuck entities that the members have reported for their ranges. */
    public Stream<ChildRecord> stuckInRanges() {
        return this.entities.directory().counts().statuses().stream().flatMap((status) -> status.stuck().stream());
    }

    /** Return the members that can have active entities, without network access. */
    public Set<MemberId> rangeHolders() {
        return this.entities.directory().holders();
    }

    /** Return the first entities within the ranges of some members. */
    public EntityListing listInRanges(Predicate<MemberId> members, EntityMessage.EntityFilter filter) {
        // A stopped hub would not receive the responses of other members.
        return this.entities.directory()
            .list(this.entities.locator().gate().isListening() ? members : members.and(this.self::equals), filter);
    }

    @Override
    public List<ChildRecord> list(@Nullable MemberId member, String after, int limit) {
        Stream<ChildRecord> records = recordsAfter(after, null)
            .filter((row) -> !row.isRemoved() && (member == null || row.claimOf(member) != null))
            .limit(Math.max(0, limit));
        List<ChildRecord> active = listInRanges((holder) -> member == null || member.equals(holder),
                new EntityMessage.EntityFilter(after, "", "", limit))
            .records();
        return Stream.concat(records, active.stream())
            .sorted(Comparator.comparing(ChildRecord::key))
            .limit(Math.max(0, limit))
            .toList();
    }

    @Override
    public List<ChildRecord> withTag(String tag) {
        return overlay(this.view.withTag(tag));
    }

    @Override
    public List<ChildRecord> withMetadata(String name, String value) {
        return overlay(this.view.withMetadata(name, value).stream().filter(this::isShown).toList());
    }

    @Override
    public void forEach(Consumer<ChildRecord> consumer) {
        forEachRecord(consumer);
        String after = "";
        List<ChildRecord> page;
        do {
            page = listInRanges((_) -> true, new EntityMessage.EntityFilter(after, "", "", EntityDirectory.PAGE.get()))
                .records();
            page.forEach(consumer);
            after = page.isEmpty() ? after : page.getLast().key().value();
        }
        while (page.size() == EntityDirectory.PAGE.get());
    }

    /**
     * Visit the children except for the entities within ranges, without network access.
     */
    public void forEachRecord(Consumer<ChildRecord> consumer) {
        boolean current = this.upToDate.getAsBoolean();
        this.view.forEach((row) -> {
            if (isShown(row)) {
                consumer.accept(current ? row : overlay(row));
            }
        });
    }

    /**
     * A range is shown only if it is parked, because an operator has to restart it. A
     * dormant schedule would be counted as a child that lacks a member.
     */
    private boolean isShown(ChildRecord row) {
        if (ScheduleKeys.isSchedule(row.spec().type())) {
            return !ScheduleKeys.isDormant(row.spec(), this.entities.locator().hub().members());
        }
        return !EntityRanges.isRange(row.key())
                || row.claims().stream().anyMatch((claim) -> claim.state() == Claim.State.FAILED);
    }

    /**
     * Visit all children in order to count them, without network access. One record
     * stands for all running entities of a type within a member's ranges.
     */
    public static void count(Hub.Registry registry, ObjIntConsumer<ChildRecord> counter) {
        if (!(registry instanceof StatusOverlayRegistry own)) {
            registry.forEach((row) -> counter.accept(row, 1));
            return;
        }
        own.forEachRecord((row) -> counter.accept(row, 1));
        own.countInRanges((_) -> true, counter);
    }

    /** Like {@link #count}, for the entities that some members have last reported. */
    public void countInRanges(Predicate<MemberId> members, ObjIntConsumer<ChildRecord> counter) {
        for (EntityMessage.EntityStatus status : this.entities.directory().counts().statuses()) {
            if (!members.test(status.member())) {
                continue;
            }
            status.stuck().forEach((row) -> counter.accept(row, 1));
            Claim claim = new Claim(status.member(), 1, Role.ACTIVE, Claim.State.RUNNING, 1, null);
            status.active()
                .forEach((type, count) -> counter.accept(
                        new ChildRecord(EntityKeys.spec(EntityKeys.of(type, "*")), 1, 1, List.of(claim), 0, 0),
                        count.intValue()));
        }
    }

    @Override
    public int size() {
        int[] size = { 0 };
        count(this, (row, count) -> size[0] += row.isRemoved() ? 0 : count);
        return size[0];
    }

    private List<ChildRecord> overlay(List<ChildRecord> rows) {
        return this.upToDate.getAsBoolean() ? rows : rows.stream().map(this::overlay).toList();
    }

    private ChildRecord overlay(ChildRecord row) {
        Claim own = row.claimOf(this.self);
        Claim.State state = (own == null) ? null : overlay(row.key(), own.state());
        if (own == null || state == null || state == own.state()) {
            return row;
        }
        List<Claim> claims = row.claims()
            .stream()
            .map((claim) -> (claim == own) ? own.with(state, own.incarnation(), own.problem()) : claim)
            .toList();
        return new ChildRecord(row.spec(), row.epoch(), row.version(), claims, row.startId(), row.removedAt(),
                row.revision());
    }

    private Claim.State overlay(ChildKey key, Claim.State known) {
        if (this.threads.isStuck(key)) {
            return Claim.State.STUCK;
        }
        return (known == Claim.State.FAILED || this.threads.isAlive(key)) ? known : Claim.State.RESTARTING;
    }

}
