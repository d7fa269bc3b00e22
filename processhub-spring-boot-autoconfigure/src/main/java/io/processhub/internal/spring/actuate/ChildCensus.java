package io.processhub.internal.spring.actuate;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.core.protocol.EntityMessage;
import io.processhub.internal.core.restart.FailingReplicas;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.member.request.StatusOverlayRegistry;
import org.jspecify.annotations.Nullable;

/**
 * Counts the children of a hub by state and by member. A child with several replicas is
 * counted once, in the state of its active replica.
 */
public final class ChildCensus {

    private static final Set<String> NEED_ATTENTION = Set.of("FAILED", "STUCK", "RESTARTING", Query.PENDING);

    private static final int MAX_DOTS = 300;

    private static final int MAX_EXAMPLES = 3;

    private static final int MAX_TYPES = 100;

    private final ChildStates names;

    private final Set<MemberId> unreachable = new TreeSet<>();

    private final Map<MemberId, Integer> active = new HashMap<>();

    private final Map<MemberId, Integer> standby = new HashMap<>();

    private final Map<String, Integer> states = new TreeMap<>();

    private final Map<String, NavigableSet<Example>> examples = new TreeMap<>();

    private final NavigableSet<String> types = new TreeSet<>();

    private final List<Dot> dots = new ArrayList<>();

    private final SanitizedValues values;

    private int total;

    private int failing;

    private boolean drawn = true;

    /** A child that needs attention. */
    public record Example(String id, @Nullable String error) {
    }

    /** A replica, or a child that no member holds. */
    public record Dot(String id, @Nullable String member, boolean standby, String state) {
    }

    private ChildCensus(ChildStates names, SanitizedValues values) {
        this.values = values;
        this.names = names;
    }

    static ChildCensus of(LocalHub hub, SanitizedValues values) {
        StatusOverlayRegistry registry = hub.registry();
        ChildCensus census = new ChildCensus(ChildStates.seenBy(hub), values);
        // Only the dots need the IDs of entities, which their members have to send.
        if (registry.size() <= MAX_DOTS) {
            registry.forEachRecord((row) -> census.add(row, 1));
            EntityLookups entities = new EntityLookups(hub);
            entities.list((_) -> true, new EntityMessage.EntityFilter("", "", "", Integer.MAX_VALUE))
                .forEach((row) -> census.add(row, 1));
            registry.countInRanges(entities::lacks,
                    (row, count) -> IntStream.range(0, count).forEach((_) -> census.add(row, 1)));
        }
        else {
            census.drawn = false;
            StatusOverlayRegistry.count(registry, census::add);
        }
        return census;
    }

    private void add(ChildRecord row, int count) {
        List<Claim> claims = this.names.replicas(row);
        if (row.isRemoved() && claims.isEmpty()) {
            return;
        }
        String id = row.key().value();
        Claim main = this.names.mainReplica(row);
        for (Claim claim : claims) {
            ((claim.role() == Role.ACTIVE) ? this.active : this.standby).merge(claim.member(), count, Integer::sum);
            if (!this.names.visible().contains(claim.member())) {
                this.unreachable.add(claim.member());
            }
            addDot(new Dot(id, claim.member().value(), claim.role() != Role.ACTIVE, this.names.of(row, claim)));
        }
        String state = this.names.of(row, main);
        if (main == null) {
            addDot(new Dot(id, null, false, state));
        }
        this.total += count;
        this.states.merge(state, count, Integer::sum);
        addLimited(this.types, row.spec().type(), MAX_TYPES);
        if (NEED_ATTENTION.contains(state)) {
            addExample(state, row, (main != null) ? main.error() : null);
        }
        FailingReplicas.failingReplica(row).ifPresent((claim) -> {
            this.failing++;
            addExample(Query.FAILING, row, claim.error());
        });
    }

    private void addExample(String state, ChildRecord row, @Nullable String error) {
        addLimited(this.examples.computeIfAbsent(state, (_) -> new TreeSet<>(Comparator.comparing(Example::id))),
                new Example(row.key().value(), this.values.error(error, row.spec())), MAX_EXAMPLES);
    }

    int failing() {
        return this.failing;
    }

    private void addDot(Dot dot) {
        if (this.dots.size() <= MAX_DOTS) {
            this.dots.add(dot);
        }
    }

    private static <T> void addLimited(NavigableSet<T> first, T value, int limit) {
        if (first.add(value) && first.size() > limit) {
            first.pollLast();
        }
    }

    int total() {
        return this.total;
    }

    int active(MemberId member) {
        return this.active.getOrDefault(member, 0);
    }

    int standby(MemberId member) {
        return this.standby.getOrDefault(member, 0);
    }

    Set<MemberId> unreachable() {
        return this.unreachable;
    }

    Map<String, Integer> states() {
        return this.states;
    }

    Map<String, List<Example>> examples() {
        Map<String, List<Example>> lists = new TreeMap<>();
        this.examples.forEach((state, first) -> lists.put(state, List.copyOf(first)));
        return lists;
    }

    Collection<String> types() {
        return this.types;
    }

    List<Dot> dots() {
        return (!this.drawn || this.dots.size() > MAX_DOTS) ? List.of()
                : this.dots.stream().sorted(Comparator.comparing(Dot::id)).toList();
    }

}
