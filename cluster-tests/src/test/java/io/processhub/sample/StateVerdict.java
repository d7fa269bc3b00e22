package io.processhub.sample;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Compares the monitors' states after a fault with those that were saved before it. A
 * state is identified by the time of its first check, so a counter that restarts from
 * zero and catches up still counts as lost.
 *
 * @param lost the monitors whose latest state does not continue the saved one
 * @param unreported the lost states that the hub has not logged
 * @param older the monitors that at any time used an earlier version of the saved state
 * @param falselyReported the states that the hub has logged as lost, although their
 * monitors never lacked them
 */
record StateVerdict(Set<String> lost, Set<String> unreported, Set<String> older, Set<String> falselyReported) {

    private static final Pattern REPORT = Pattern.compile("state of child '?([\\w-]+)'?(?: is lost|: NO_COPY)");

    /** Analyze the calls and the log lines since the start of the fault. */
    static StateVerdict of(Map<String, Target.State> saved, Calls calls, List<String> log) {
        Set<String> lost = new TreeSet<>();
        Set<String> older = new TreeSet<>();
        saved.forEach((child, before) -> {
            List<Target.State> states = calls.byChild()
                .getOrDefault(child, List.of())
                .stream()
                .map(Target.Call::state)
                .toList();
            if (states.isEmpty() || states.getLast().since() != before.since()) {
                lost.add(child);
            }
            if (states.stream()
                .anyMatch((state) -> state.since() == before.since() && state.checks() < before.checks())) {
                older.add(child);
            }
        });
        Set<String> unreported = new TreeSet<>(lost);
        Set<String> reported = log.stream()
            .flatMap((line) -> REPORT.matcher(line).results())
            .map((match) -> match.group(1))
            .collect(Collectors.toCollection(TreeSet::new));
        unreported.removeAll(reported);
        reported.removeIf((child) -> !saved.containsKey(child) || lost.contains(child)
                || calls.byChild()
                    .get(child)
                    .stream()
                    .anyMatch((call) -> call.state().since() != saved.get(child).since()));
        return new StateVerdict(lost, unreported, older, reported);
    }

    /** Return the monitors whose state fails a scenario that permits the given loss. */
    Set<String> violations(Fault.StateLoss permitted) {
        Set<String> violations = new TreeSet<>(this.older);
        violations.addAll(this.falselyReported);
        violations.addAll(switch (permitted) {
            case NONE -> this.lost;
            case REPORTED -> this.unreported;
            case ALL -> Set.<String>of();
        });
        return violations;
    }

}
