package io.processhub.internal.core.registry;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.membership.LocalMember;

/**
 * Logs which children have moved to this member, from where and why. Also logs stopped
 * children that are running here again. Children that arrive together share one log line.
 * The receiving member writes it, because the previous member may be down.
 */
final class MigrationLogger {

    /** The log line is written once no further child has arrived for this time. */
    private static final Duration QUIET = Duration.ofSeconds(1);

    /** The maximum delay of the log line while children keep arriving. */
    private static final Duration MAX_DELAY = Duration.ofSeconds(10);

    private static final int MAX_NAMED = 20;

    private final LocalMember member;

    private final Map<Origin, Arrived> arrived = new LinkedHashMap<>();

    private Instant first = Instant.MIN;

    private Instant last = Instant.MIN;

    MigrationLogger(LocalMember member) {
        this.member = member;
    }

    private record Origin(MemberId from, ProcessHubEvent.MoveReason reason) {

        private String text(MemberId to) {
            if (this.from.equals(to)) {
                return "Children are running again on " + to;
            }
            return "Children moved from " + this.from + switch (this.reason) {
                case TAKEOVER -> " (lost)";
                case DRAIN -> " (leaving)";
                case PLAN -> "";
            } + " to " + to;
        }

    }

    private static final class Arrived {

        private final List<ChildKey> named = new ArrayList<>();

        private int count;

        private int ranges;

        private String text() {
            return ((this.ranges > 0) ? ", with " + this.ranges + " ranges of entities" : "") + ": " + this.count + " "
                    + this.named + ((this.count > MAX_NAMED) ? " and more" : "");
        }

        private void add(ChildKey key) {
            if (EntityRanges.isRange(key)) {
                this.ranges++;
                return;
            }
            this.count++;
            if (this.named.size() < MAX_NAMED) {
                this.named.add(key);
            }
        }

    }

    void add(ProcessHubEvent.ChildMoved move) {
        add(new Origin(move.from(), move.reason()), move.key());
    }

    /** Record that a child that was stopped on this member is running here again. */
    void again(ChildKey key) {
        add(new Origin(this.member.self(), ProcessHubEvent.MoveReason.PLAN), key);
    }

    private void add(Origin origin, ChildKey key) {
        this.last = this.member.now();
        if (this.arrived.isEmpty()) {
            this.first = this.last;
            this.member.later(QUIET, this::logIfDue);
        }
        this.arrived.computeIfAbsent(origin, (_) -> new Arrived()).add(key);
    }

    private void logIfDue() {
        Instant now = this.member.now();
        Instant due = this.last.plus(QUIET);
        if (now.isBefore(due) && now.isBefore(this.first.plus(MAX_DELAY))) {
            this.member.later(Duration.between(now, due), this::logIfDue);
            return;
        }
        this.arrived.forEach((origin, children) -> this.member.info(origin.text(this.member.self()) + children.text()));
        this.arrived.clear();
    }

}
