package io.processhub.internal.spring.actuate;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.internal.core.status.ChildHistory;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/** Combines what the members know about the runs of some children. */
public final class ChildHistories {

    /** How long the list marks a child after a failure. */
    private static final Duration RECENT = Duration.ofMinutes(10);

    private final Map<ChildKey, Map<MemberId, ChildHistory>> histories = new HashMap<>();

    private final SanitizedValues values;

    /** One failure of a child. */
    public record Failure(Instant at, String member, String error) {
    }

    ChildHistories(OperatedHub hub, List<ChildRecord> rows, int maxFailures, SanitizedValues values) {
        this.values = values;
        hub.hub()
            .inspector()
            .histories(rows.stream().map(ChildRecord::key).toList(), maxFailures)
            .forEach((member, reported) -> reported.forEach((history) -> of(history.key()).put(member, history)));
    }

    private Map<MemberId, ChildHistory> of(ChildKey key) {
        return this.histories.computeIfAbsent(key, (_) -> new HashMap<>());
    }

    List<Failure> failures(ChildRecord row) {
        List<Failure> all = new ArrayList<>();
        of(row.key()).forEach((member, history) -> history.failures()
            .stream()
            .filter((failure) -> failure.startId() == row.startId())
            .forEach((failure) -> all.add(new Failure(Instant.ofEpochMilli(failure.at()), member.value(),
                    this.values.error(failure.error(), row.spec())))));
        return all.stream()
            .sorted(Comparator.comparing(Failure::at).reversed())
            .limit(ChildHistory.MAX_FAILURES)
            .toList();
    }

    @Nullable Failure recentFailure(ChildRecord row) {
        Instant since = Time.now().minus(RECENT);
        return failures(row).stream().filter((failure) -> failure.at().isAfter(since)).findFirst().orElse(null);
    }

    List<ChildPage.Replica> replicas(ChildRecord row) {
        return row.claims().stream().map((claim) -> {
            ChildHistory history = of(row.key()).getOrDefault(claim.member(),
                    new ChildHistory(row.key(), 0, 0, List.of(), 0));
            boolean runs = history.runningSince() != 0;
            boolean waits = !runs && claim.state() == Claim.State.RESTARTING;
            return new ChildPage.Replica(claim.member().value(), claim.role(), claim.state(), claim.epoch(),
                    claim.incarnation() - 1, this.values.error(claim.error(), row.spec()),
                    runs ? Instant.ofEpochMilli(history.runningSince()) : null,
                    (waits && history.nextStart() > Time.now().toEpochMilli())
                            ? Instant.ofEpochMilli(history.nextStart()) : null,
                    (history.lastHeartbeat() != 0) ? Instant.ofEpochMilli(history.lastHeartbeat()) : null);
        }).toList();
    }

}
