package io.processhub.internal.spring.actuate;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Role;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.protocol.EntityMessage;
import io.processhub.internal.core.restart.FailingReplicas;
import io.processhub.internal.member.request.StatusOverlayRegistry;
import org.jspecify.annotations.Nullable;

/**
 * A page of children, sorted by ID.
 *
 * @param children the children on this page
 * @param next the value of {@code after} for the next page, or {@code null} on the last
 * page
 * @param unresponsive the members whose active entities are missing, because they have
 * not responded
 */
public record ChildPage(List<Row> children, @Nullable String next, List<String> unresponsive) {

    /**
     * A summary of one child.
     *
     * @param state see {@link ChildStates}
     */
    public record Row(String id, String type, Collection<String> tags, String state, List<Replica> replicas,
            ChildHistories.@Nullable Failure recentFailure) {

        static Row of(ChildRecord row, String state, ChildHistories histories) {
            return new Row(row.key().value(), row.spec().type(), row.spec().tags(), state, histories.replicas(row),
                    histories.recentFailure(row));
        }

    }

    /**
     * One replica of a child.
     *
     * @param restarts the number of restarts under the current epoch
     */
    public record Replica(String member, Role role, Claim.State state, long epoch, int restarts, @Nullable String error,
            @Nullable Instant runningSince, @Nullable Instant nextStart, @Nullable Instant lastHeartbeat) {
    }

    /** Return the page of children that match the query. */
    public static ChildPage of(OperatedHub hub, Query query, SanitizedValues values) {
        int limit = query.pageSize();
        ChildStates states = ChildStates.seenBy(hub.hub());
        EntityLookups entities = new EntityLookups(hub.hub());
        List<ChildRecord> found = find(hub, query, states, entities);
        if (found.isEmpty() && query.member() != null && isUnknown(query.member(), hub)) {
            throw Query.unknownMember("member", query.member(), hub.hub().members());
        }
        List<ChildRecord> shown = found.stream().limit(limit).toList();
        ChildHistories histories = new ChildHistories(hub, shown, 1, values);
        List<Row> rows = shown.stream().map((row) -> Row.of(row, states.of(row), histories)).toList();
        return new ChildPage(rows, (found.size() > limit) ? rows.getLast().id() : null, entities.unresponsive());
    }

    /**
     * Find the registry record of a child. A child that has been stopped is still found
     * while it {@linkplain ChildStates#exists may be running}.
     * @throws RejectedRequestException if it is unknown whether an entity is active
     */
    public static Optional<ChildRecord> find(OperatedHub hub, ChildKey key) {
        EntityLookups entities = new EntityLookups(hub.hub());
        Optional<ChildRecord> found = find(hub, key, entities);
        entities.requireComplete(key);
        return found;
    }

    /** Like {@link #find}, but do not find a child that has been stopped. */
    static Optional<ChildRecord> findLive(OperatedHub hub, ChildKey key) {
        return find(hub, key).filter((row) -> !row.isRemoved());
    }

    static Optional<ChildRecord> find(OperatedHub hub, ChildKey key, EntityLookups entities) {
        return (EntityKeys.isEntity(key) ? entities.find(key) : Optional.ofNullable(hub.hub().registry().row(key)))
            .filter(ChildStates.seenBy(hub.hub())::exists);
    }

    private static boolean isUnknown(String given, OperatedHub hub) {
        return hub.hub().members().stream().noneMatch((member) -> Query.isNamed(given, member.id()));
    }

    private static List<ChildRecord> find(OperatedHub hub, Query query, ChildStates states, EntityLookups entities) {
        String state = query.stateFilter();
        Role role = query.roleFilter();
        String after = query.afterOrFirst();
        String search = (query.search() != null) ? query.search().toLowerCase(Locale.ROOT) : null;
        Predicate<ChildRecord> matches = (row) -> row.key().value().compareTo(after) > 0 && states.exists(row)
                && matches(row, query.member(), state, role, states)
                && (query.type() == null || query.type().equals(row.spec().type()))
                && (search == null || row.key().value().toLowerCase(Locale.ROOT).contains(search));
        StatusOverlayRegistry registry = hub.hub().registry();
        Stream<ChildRecord> records = registry.recordsAfter(after, query.tag())
            .filter(matches)
            .limit(query.pageSize() + 1);
        return Stream.concat(records, entities(registry, query, entities).filter(matches))
            .sorted(Comparator.comparing(ChildRecord::key))
            .toList();
    }

    /** Return the entities within ranges that may be on the page. They have no tags. */
    private static Stream<ChildRecord> entities(StatusOverlayRegistry registry, Query query, EntityLookups entities) {
        if (query.tag() != null) {
            return Stream.empty();
        }
        String state = query.stateFilter();
        if (state != null && !state.equals(Claim.State.RUNNING.name()) && !state.equals(Query.UNREACHABLE)) {
            return registry.stuckInRanges();
        }
        // A filter on the state may still drop the few entities that are stuck.
        int limit = ((state != null) ? 2 : 1) * query.pageSize() + 1;
        EntityMessage.EntityFilter filter = new EntityMessage.EntityFilter(query.afterOrFirst(),
                (query.type() != null) ? EntityKeys.prefixOf(query.type()) : "",
                Objects.toString(query.search(), "").toLowerCase(Locale.ROOT), limit);
        return entities.list((member) -> query.member() == null || Query.isNamed(query.member(), member), filter)
            .stream();
    }

    /**
     * Return whether a child passes the filters. Without a role, any replica can match,
     * so that the filters also find parked and stuck standbys.
     */
    static boolean matches(ChildRecord row, @Nullable String member, @Nullable String state, @Nullable Role role,
            ChildStates states) {
        List<Claim> replicas = states.replicas(row)
            .stream()
            .filter((claim) -> role == null || claim.role() == role)
            .toList();
        boolean held = (member != null) ? replicas.stream().anyMatch((claim) -> Query.isNamed(member, claim.member()))
                : role != Role.PASSIVE || !replicas.isEmpty();
        return held && (state == null || (state.equals(Query.FAILING) ? FailingReplicas.failingReplica(row).isPresent()
                : role != Role.PASSIVE && state.equals(states.of(row)) || role != Role.ACTIVE
                        && replicas.stream().anyMatch((claim) -> state.equals(states.of(row, claim)))));
    }

}
