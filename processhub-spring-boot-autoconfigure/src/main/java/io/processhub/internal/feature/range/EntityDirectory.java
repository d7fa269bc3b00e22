package io.processhub.internal.feature.range;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.cluster.records.SortedRecords;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.cluster.transport.RequestCorrelator;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.protocol.EntityMessage;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.status.BusyChild;
import io.processhub.internal.core.status.ChildHistory;
import io.processhub.internal.core.status.EntityListing;
import io.processhub.internal.execution.child.ChildThreads;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;

/**
 * Finds, lists, stops and restarts the entities within ranges, by requests to the members
 * that run them. Also collects the histories and the busiest children from the members.
 * Thread-safe.
 */
public final class EntityDirectory {

    /** The largest number of entities in one response. */
    public static final Size PAGE = Size.of("EntityDirectory.PAGE", 5000);

    /** Shorter than a call's, so that lists remain useful while a member is paused. */
    public static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(3);

    /** For a request that changes an entity, and may wait for it to end. */
    public static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(10).plus(ChildSpec.DEFAULT_SHUTDOWN);

    /** Together with a lookup, this must fit into the timeout of the dashboard. */
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(1);

    private static final Executor THREADS = Threads.virtual("processhub-entities")::start;

    private static final EntityMessage.EntityRecords NOTHING = new EntityMessage.EntityRecords(0, List.of(), null);

    private final RangeRules rules;

    private final SortedRecords records;

    private final LocalRanges ranges;

    private final ChildThreads threads;

    private final EntityEvents events;

    private final EntityCounts counts;

    private final Cluster cluster;

    private final RequestCorrelator<EntityMessage.EntityRecords> lookups = new RequestCorrelator<>();

    private final RequestCorrelator<List<ChildHistory>> histories = new RequestCorrelator<>();

    private final RequestCorrelator<List<BusyChild>> busiest = new RequestCorrelator<>();

    public EntityDirectory(RangeRules rules, SortedRecords records, LocalRanges ranges, ChildThreads threads,
            EntityEvents events, Cluster cluster) {
        this.rules = rules;
        this.records = records;
        this.ranges = ranges;
        this.threads = threads;
        this.events = events;
        this.cluster = cluster;
        this.counts = new EntityCounts(rules, ranges, threads, events, cluster);
    }

    public EntityCounts counts() {
        return this.counts;
    }

    /**
     * Apply an action to entities on a member. The result has those that were active, and
     * fails if the member does not respond.
     */
    public CompletableFuture<List<ChildRecord>> manage(MemberId member, EntityMessage.Action action,
            List<ChildKey> keys, Duration timeout) {
        return request(member, () -> manage(action, keys),
                (node, number) -> new EntityMessage.ManageEntities(node, number, action, keys), timeout);
    }

    /** Return the first entities on some members. This method blocks. */
    public EntityListing list(Predicate<MemberId> members, EntityMessage.EntityFilter filter) {
        return collect(members, filter, false);
    }

    /** List the entities on all members, and fail if one does not respond. */
    public List<ChildRecord> listAll(EntityMessage.EntityFilter filter) {
        return collect((_) -> true, filter, true).records();
    }

    /** Return the members that hold ranges. */
    public Set<MemberId> holders() {
        return this.records.after(EntityRanges.PREFIX)
            .takeWhile((row) -> EntityRanges.isRange(row.key()))
            .flatMap((row) -> row.claims().stream())
            .map(Claim::member)
            .collect(Collectors.toSet());
    }

    private EntityListing collect(Predicate<MemberId> members, EntityMessage.EntityFilter filter, boolean strict) {
        Set<MemberId> unresponsive = ConcurrentHashMap.newKeySet();
        List<CompletableFuture<List<ChildRecord>>> lists = holders().stream().filter(members).map((member) -> {
            CompletableFuture<List<ChildRecord>> list = list(member, filter, new ArrayList<>());
            return strict ? list : list.exceptionally((_) -> {
                unresponsive.add(member);
                return List.of();
            });
        }).toList();
        // An entity that moves meanwhile is reported twice.
        Map<ChildKey, ChildRecord> found = new TreeMap<>();
        lists.forEach((list) -> list.join()
            .forEach((row) -> found.merge(row.key(), row,
                    BinaryOperator.maxBy(Comparator.comparingLong(ChildRecord::epoch)))));
        return new EntityListing(found.values().stream().limit(Math.max(0, filter.limit())).toList(), unresponsive);
    }

    private CompletableFuture<List<ChildRecord>> list(MemberId member, EntityMessage.EntityFilter filter,
            List<ChildRecord> found) {
        EntityMessage.EntityFilter page = new EntityMessage.EntityFilter(
                found.isEmpty() ? filter.after() : found.getLast().key().value(), filter.prefix(), filter.search(),
                Math.min(PAGE.get(), filter.limit() - found.size()));
        return request(member, () -> CompletableFuture.supplyAsync(() -> list(page), THREADS),
                (node, number) -> new EntityMessage.ListEntities(node, number, page), LOOKUP_TIMEOUT)
            .thenCompose((records) -> {
                found.addAll(records);
                return (records.size() == PAGE.get() && found.size() < filter.limit()) ? list(member, filter, found)
                        : CompletableFuture.completedFuture(found);
            });
    }

    private CompletableFuture<List<ChildRecord>> request(MemberId member,
            Supplier<CompletableFuture<List<ChildRecord>>> local, BiFunction<String, Long, Message> remote,
            Duration timeout) {
        if (member.equals(this.rules.self())) {
            return local.get().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
        }
        return exchange(this.lookups, member, remote, timeout, NOTHING).thenApply(EntityMessage.EntityRecords::records);
    }

    /**
     * Return the latest move of an entity's range, unless its holder fails to respond.
     * This method blocks.
     */
    public Optional<EntityMessage.Arrival> findArrival(MemberId holder, ChildKey entity) {
        if (holder.equals(this.rules.self())) {
            return Optional.ofNullable(this.events.arrivalOf(entity));
        }
        return exchange(this.lookups, holder,
                (node, number) -> new EntityMessage.ManageEntities(node, number, EntityMessage.Action.FIND,
                        List.of(entity)),
                LOOKUP_TIMEOUT, NOTHING)
            .thenApply((response) -> Optional.ofNullable(response.arrival()))
            .exceptionally((_) -> Optional.empty())
            .join();
    }

    /**
     * Return what each member knows about the runs of children. This method blocks, and
     * returns nothing for a member that does not respond.
     */
    public Map<MemberId, List<ChildHistory>> histories(List<Member> members, List<ChildKey> keys, int maxFailures) {
        Map<MemberId, List<ChildHistory>> found = askOthers(members, this.histories,
                (node, number) -> new EntityMessage.ListHistories(node, number, keys, maxFailures));
        found.put(this.rules.self(), this.threads.histories(keys, maxFailures));
        return found;
    }

    /** Like {@link #histories}, but return the busiest children of each member. */
    public Map<MemberId, List<BusyChild>> busiest(List<Member> members) {
        Map<MemberId, List<BusyChild>> found = askOthers(members, this.busiest, EntityMessage.ListBusiest::new);
        found.put(this.rules.self(), localBusiest());
        return found;
    }

    private List<BusyChild> localBusiest() {
        return this.threads.monitor().busy().busiest(this.rules.self());
    }

    private <R> Map<MemberId, List<R>> askOthers(List<Member> members, RequestCorrelator<List<R>> requests,
            BiFunction<String, Long, Message> remote) {
        Map<MemberId, List<R>> found = new ConcurrentHashMap<>();
        CompletableFuture
            .allOf(members.stream()
                .map(Member::id)
                .filter((member) -> !member.equals(this.rules.self()))
                .map((member) -> exchange(requests, member, remote, REPORT_TIMEOUT, List.of())
                    .thenAccept((response) -> found.put(member, response)))
                .toArray(CompletableFuture[]::new))
            .handle((_, _) -> true)
            .join();
        return found;
    }

    private <R> CompletableFuture<R> exchange(RequestCorrelator<R> requests, MemberId member,
            BiFunction<String, Long, Message> remote, Duration timeout, R ifGone) {
        String target = node(member);
        String replyTo = node(this.rules.self());
        return (target == null || replyTo == null) ? CompletableFuture.completedFuture(ifGone)
                : requests.send(timeout, (number) -> this.cluster.send(target, remote.apply(replyTo, number)));
    }

    private @Nullable String node(MemberId id) {
        return this.rules.members()
            .get()
            .stream()
            .filter((member) -> member.id().equals(id))
            .map(Member::node)
            .findFirst()
            .orElse(null);
    }

    /** Handle a message without blocking. */
    public void receive(EntityMessage message) {
        switch (message) {
            case EntityMessage.EntityStatus status -> this.counts.receive(status);
            case EntityMessage.EntityChanges changes -> this.events.receive(changes);
            case EntityMessage.ListEntities request -> THREADS.execute(() -> this.cluster.send(request.replyTo(),
                    new EntityMessage.EntityRecords(request.request(), list(request.filter()), null)));
            case EntityMessage.ManageEntities request ->
                manage(request.action(), request.keys()).thenAccept((records) -> this.cluster
                    .send(request.replyTo(), new EntityMessage.EntityRecords(request.request(), records,
                            (request.keys().size() == 1) ? this.events.arrivalOf(request.keys().getFirst()) : null)));
            case EntityMessage.EntityRecords response -> this.lookups.receive(response.request(), response);
            case EntityMessage.ListHistories request -> THREADS
                .execute(() -> this.cluster.send(request.replyTo(), new EntityMessage.Histories(request.request(),
                        this.threads.histories(request.keys(), request.maxFailures()))));
            case EntityMessage.Histories response -> this.histories.receive(response.request(), response.histories());
            case EntityMessage.ListBusiest request -> THREADS.execute(() -> this.cluster.send(request.replyTo(),
                    new EntityMessage.Busiest(request.request(), localBusiest())));
            case EntityMessage.Busiest response -> this.busiest.receive(response.request(), response.children());
        }
    }

    private CompletableFuture<List<ChildRecord>> manage(EntityMessage.Action action, List<ChildKey> keys) {
        List<ChildRecord> active = keys.stream().map(this.threads::recordInRange).flatMap(Stream::ofNullable).toList();
        List<CompletableFuture<?>> ends = new ArrayList<>();
        for (ChildRecord entity : active) {
            RangeInstance range = (action != EntityMessage.Action.FIND) ? this.ranges.rangeOf(entity.key()) : null;
            if (range != null) {
                ends.add(range.stop(entity.key(), action == EntityMessage.Action.RESTART));
            }
        }
        return CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new)).thenApply((_) -> active);
    }

    private List<ChildRecord> list(EntityMessage.EntityFilter filter) {
        NavigableMap<ChildKey, ChildRecord> first = new TreeMap<>();
        for (ChildKey key : this.threads.keysInRanges()) {
            if ((first.size() < filter.limit() || !first.isEmpty() && key.compareTo(first.lastKey()) < 0)
                    && filter.matches(key)) {
                first.computeIfAbsent(key, this.threads::recordInRange);
                if (first.size() > filter.limit()) {
                    first.pollLastEntry();
                }
            }
        }
        return List.copyOf(first.values());
    }

}
