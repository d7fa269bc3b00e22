package io.processhub.internal.member.health;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.coordination.HubCoordinator;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.execution.child.ChildThreads;
import io.processhub.internal.support.time.Time;

/**
 * Shares blocked calls and stalled starts between members, so that any dashboard shows
 * them all. A member sends reports only while it has something to report, and a report
 * expires unless it is repeated. Thread-safe.
 */
public final class StallReports {

    static final int MAX_BLOCKED = 10;

    public static final Duration INTERVAL = Duration.ofSeconds(2);

    private final MemberId self;

    private final HubCoordinator coordinator;

    private final ChildThreads threads;

    private final Cluster cluster;

    private final Map<MemberId, Report> received = new ConcurrentHashMap<>();

    private record Report(Message.Stalls stalls, long expiry) {
    }

    public StallReports(MemberId self, HubCoordinator coordinator, ChildThreads threads, Cluster cluster) {
        this.self = self;
        this.coordinator = coordinator;
        this.threads = threads;
        this.cluster = cluster;
    }

    public void receive(Message.Stalls stalls) {
        this.received.put(stalls.member(), new Report(stalls, Time.after(INTERVAL.multipliedBy(3))));
    }

    /** Return this member's report, followed by those of the others. */
    public List<Message.Stalls> all() {
        this.received.values().removeIf((report) -> Time.hasPassed(report.expiry()));
        return Stream.concat(Stream.of(localStalls()), this.received.values().stream().map(Report::stalls)).toList();
    }

    public void report() {
        Message.Stalls stalls = all().getFirst();
        if (!stalls.stalled().isEmpty() || !stalls.blocked().isEmpty()) {
            broadcast(stalls);
        }
    }

    private Message.Stalls localStalls() {
        Map<String, Long> stalled = new LinkedHashMap<>();
        this.coordinator.stalledChildren().forEach((step, count) -> stalled.put(step.id(), count.longValue()));
        return new Message.Stalls(this.self, stalled, this.threads.monitor().blocked((_) -> true, MAX_BLOCKED));
    }

    private void broadcast(Message.Stalls report) {
        for (Member member : this.coordinator.members()) {
            if (!member.id().equals(this.self)) {
                this.cluster.send(member.node(), report);
            }
        }
    }

}
