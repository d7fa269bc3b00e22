package io.processhub.sample;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The calls that the target server has recorded.
 *
 * @param byChild the calls of each monitor, in order of arrival
 */
record Calls(SortedMap<String, List<Target.Call>> byChild) {

    static Calls of(Stream<Target.Call> calls) {
        return new Calls(calls.sorted(Comparator.comparingLong(Target.Call::nanos))
            .collect(Collectors.groupingBy(Target.Call::child, TreeMap::new, Collectors.toList())));
    }

    /** Return the calls that arrived after the given time. */
    Calls after(long nanos) {
        return of(this.byChild.values().stream().flatMap(List::stream).filter((call) -> call.nanos() > nanos));
    }

    Set<String> children() {
        return this.byChild.keySet();
    }

    /** Return the member that made each monitor's latest call. */
    Map<String, String> callers() {
        return this.byChild.entrySet()
            .stream()
            .collect(Collectors.toMap(Map.Entry::getKey, (entry) -> entry.getValue().getLast().member()));
    }

    /** Return the monitors whose latest call came from the given member. */
    Set<String> calledBy(String member) {
        return callers().entrySet()
            .stream()
            .filter((entry) -> entry.getValue().equals(member))
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    }

    /**
     * Return the calls that prove that two instances ran at once: calls that passed
     * {@code isActive()} after a call with a higher epoch had arrived, and calls from
     * different members with the same epoch. A call that was already in flight does not
     * count, because it may arrive late on a busy machine.
     */
    List<String> overlaps() {
        return changes().filter((change) -> change.to().epoch() <= change.from().epoch())
            .filter((change) -> change.to().asked() > change.from().nanos()
                    || change.to().epoch() == change.from().epoch())
            .map(Change::toString)
            .toList();
    }

    /**
     * Return the sorted gaps, in milliseconds, between a monitor's last call from its old
     * member and its first call from the new one, for changes after the given time.
     */
    List<Long> gaps(long since) {
        return changes().filter((change) -> change.to().nanos() > since).map(Change::millis).sorted().toList();
    }

    /**
     * Return the sorted milliseconds from the given time to each new member's first call.
     */
    List<Long> waits(long since) {
        return changes().mapToLong((change) -> change.to().nanos() - since)
            .filter((nanos) -> nanos > 0)
            .mapToObj(TimeUnit.NANOSECONDS::toMillis)
            .sorted()
            .toList();
    }

    /** Return the pairs of consecutive calls that differ in member or epoch. */
    private Stream<Change> changes() {
        return this.byChild.values()
            .stream()
            .flatMap((calls) -> IntStream.range(1, calls.size())
                .mapToObj((i) -> new Change(calls.get(i - 1), calls.get(i)))
                .filter(Change::isOne));
    }

    private record Change(Target.Call from, Target.Call to) {

        boolean isOne() {
            return this.from.epoch() != this.to.epoch() || !this.from.member().equals(this.to.member());
        }

        long millis() {
            return TimeUnit.NANOSECONDS.toMillis(this.to.nanos() - this.from.nanos());
        }

    }

}
