package io.processhub.sample;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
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

    /** Return the state that each monitor had before its latest call. */
    Map<String, Target.State> states() {
        return this.byChild.entrySet()
            .stream()
            .collect(Collectors.toMap(Map.Entry::getKey, (entry) -> entry.getValue().getLast().state()));
    }

    /** Return the monitors whose latest call came from the given member. */
    Set<String> calledBy(String member) {
        return callers().entrySet()
            .stream()
            .filter((entry) -> entry.getValue().equals(member))
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    }

}
