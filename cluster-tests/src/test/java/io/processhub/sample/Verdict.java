package io.processhub.sample;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The analysis of the calls recorded during a time span.
 * <p>
 * A call is in flight from the monitor's {@code isActive()} check until it arrives. A
 * call with an old epoch may therefore arrive after the first call with a newer epoch.
 * Once that first call has arrived, however, no instance with an older epoch may pass the
 * check.
 *
 * @param overlaps the calls that passed the check after a call with a newer epoch had
 * arrived, or that share their epoch with another member's call
 * @param late the longest time, in milliseconds, by which a call arrived after the first
 * call with a newer epoch
 * @param gap the longest time between a monitor's calls minus its interval, in
 * milliseconds
 * @param lost the monitors that have stopped making calls
 * @param starts the first call of each new combination of member, epoch and incarnation
 */
record Verdict(List<String> overlaps, long late, long gap, Set<String> lost, List<String> starts) {

    /** A monitor counts as lost after missing this many calls. */
    static final int MISSED = 5;

    /** A time span on the clock of the recorded calls. */
    record Span(long begin, long end) {
    }

    /**
     * Analyze all monitors, taking into account the epoch that each had before the span.
     */
    static Verdict of(Calls calls, Set<String> children, Duration interval, Span span) {
        List<History> histories = children.stream()
            .map((child) -> new History(calls.byChild().getOrDefault(child, List.of()), span))
            .toList();
        Set<String> alive = calls.after(span.end() - MISSED * interval.toNanos()).children();
        Set<String> lost = new TreeSet<>(children);
        lost.removeAll(alive);
        return new Verdict(histories.stream().flatMap((history) -> history.overlaps.stream()).toList(),
                histories.stream().mapToLong((history) -> millis(history.late)).max().orElse(0),
                histories.stream().mapToLong((history) -> millis(history.gap - interval.toNanos())).max().orElse(0),
                lost, histories.stream().flatMap((history) -> history.starts.stream()).toList());
    }

    /** Analyze a target's calls from the given time until now. */
    static Verdict of(Target target, Set<String> monitors, Duration interval, long since) {
        return of(target.calls(), monitors, interval, new Span(since, System.nanoTime()));
    }

    /** Assert that every monitor is running and that no two instances ever overlapped. */
    static void assertNeverTwoAtOnce(Target target, Set<String> monitors) {
        long now = System.nanoTime();
        await().until(() -> target.callsAfter(now).children().containsAll(monitors));
        assertThat(of(target, monitors, Duration.ZERO, target.created()).overlaps()).isEmpty();
    }

    private static long millis(long nanos) {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos));
    }

    /** Return the monitors that have overlapping calls. */
    Set<String> overlapping() {
        return this.overlaps.stream()
            .map((overlap) -> overlap.substring(0, overlap.indexOf(':')))
            .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The analysis of one monitor's calls. */
    private static final class History {

        private final List<String> overlaps = new ArrayList<>();

        private final List<String> starts = new ArrayList<>();

        private final Set<Incarnation> known = new HashSet<>();

        private long late;

        private long gap;

        private Target.@Nullable Call newest;

        History(List<Target.Call> calls, Span span) {
            long last = span.begin();
            for (Target.Call call : calls) {
                if (call.nanos() <= span.begin()) {
                    this.newest = call;
                    this.known.add(Incarnation.of(call));
                }
                else if (call.nanos() <= span.end()) {
                    this.gap = Math.max(this.gap, call.nanos() - last);
                    last = call.nanos();
                    add(call);
                }
            }
            this.gap = Math.max(this.gap, span.end() - last);
        }

        private void add(Target.Call call) {
            if (this.known.add(Incarnation.of(call))) {
                this.starts.add(call.toString());
            }
            Target.Call first = this.newest;
            if (first == null || call.epoch() > first.epoch()) {
                this.newest = call;
            }
            else if (call.epoch() < first.epoch() || !call.member().equals(first.member())) {
                compare(first, call);
            }
        }

        private void compare(Target.Call first, Target.Call call) {
            this.late = Math.max(this.late, call.nanos() - first.nanos());
            if (call.asked() > first.nanos() || call.epoch() == first.epoch()) {
                this.overlaps.add(call.child() + ": " + call + " after " + first);
            }
        }

    }

    private record Incarnation(String member, long epoch, int incarnation) {

        static Incarnation of(Target.Call call) {
            return new Incarnation(call.member(), call.epoch(), call.incarnation());
        }

    }

}
