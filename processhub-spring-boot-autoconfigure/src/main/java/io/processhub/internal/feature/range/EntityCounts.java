package io.processhub.internal.feature.range;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildRecord;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.protocol.EntityMessage;
import io.processhub.internal.execution.child.ChildThreads;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the numbers of active entities, and the subscriptions to their events, with
 * the other members. Thread-safe.
 */
public final class EntityCounts {

    private static final int MAX_STUCK = 100;

    /** How often an unchanged status is repeated, in case it was lost. */
    private static final Duration REPETITION = Duration.ofSeconds(10);

    private final RangeRules rules;

    private final LocalRanges ranges;

    private final ChildThreads threads;

    private final EntityEvents events;

    private final Cluster cluster;

    private final Map<MemberId, EntityMessage.EntityStatus> received = new ConcurrentHashMap<>();

    private EntityMessage.@Nullable EntityStatus sent;

    private List<Member> members = List.of();

    private long repeatAt = Time.after(REPETITION);

    private final Job job = Job.every(Duration.ofMillis(500), "report the active entities", this::exchange);

    public EntityCounts(RangeRules rules, LocalRanges ranges, ChildThreads threads, EntityEvents events,
            Cluster cluster) {
        this.rules = rules;
        this.ranges = ranges;
        this.threads = threads;
        this.events = events;
        this.cluster = cluster;
    }

    public Job job() {
        return this.job;
    }

    /**
     * Return the current status of this member, and the latest one of each other member.
     */
    public List<EntityMessage.EntityStatus> statuses() {
        return Stream
            .concat(Stream.of(status()),
                    this.rules.members()
                        .get()
                        .stream()
                        .flatMap((member) -> Stream.ofNullable(this.received.get(member.id()))))
            .toList();
    }

    private EntityMessage.EntityStatus status() {
        Map<String, Long> active = new HashMap<>(this.ranges.counts());
        List<ChildRecord> stuck = this.threads.stuckInRanges().stream().limit(MAX_STUCK).toList();
        stuck.forEach((row) -> active.compute(row.spec().type(),
                (_, count) -> (count != null && count > 1) ? count - 1 : null));
        return new EntityMessage.EntityStatus(this.rules.self(), active, stuck, this.events.wantsRecords(),
                this.events.wantsMoves());
    }

    void receive(EntityMessage.EntityStatus status) {
        EntityMessage.EntityStatus before = this.received.put(status.member(), status);
        if (before == null || before.wantsRecords() != status.wantsRecords()
                || before.wantsMoves() != status.wantsMoves()) {
            this.job.runWithin(Job.TICK);
        }
    }

    private void exchange() {
        List<Member> current = this.rules.members().get();
        boolean changed = !current.equals(this.members);
        if (changed) {
            Set<MemberId> ids = current.stream().map(Member::id).collect(Collectors.toSet());
            this.members.stream().map(Member::id).filter((id) -> !ids.contains(id)).forEach(this.received::remove);
            this.events.retainMembers(ids);
            this.members = current;
        }
        this.events.subscribe(nodes(EntityMessage.EntityStatus::wantsRecords),
                nodes(EntityMessage.EntityStatus::wantsMoves),
                () -> this.threads.keysInRanges()
                    .stream()
                    .map(this.threads::recordInRange)
                    .flatMap(Stream::ofNullable));
        send(changed || Time.hasPassed(this.repeatAt));
    }

    private List<String> nodes(Predicate<EntityMessage.EntityStatus> wants) {
        return this.members.stream()
            .filter((member) -> Optional.ofNullable(this.received.get(member.id())).filter(wants).isPresent())
            .map(Member::node)
            .toList();
    }

    private void send(boolean evenIfUnchanged) {
        EntityMessage.EntityStatus status = status();
        if (evenIfUnchanged || !status.equals(this.sent)) {
            this.sent = status;
            this.repeatAt = Time.after(REPETITION);
            this.members.stream()
                .filter((member) -> !member.id().equals(this.rules.self()))
                .forEach((member) -> this.cluster.send(member.node(), status));
        }
    }

}
