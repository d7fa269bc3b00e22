package io.processhub.sample;

import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of one fault scenario. Times are in nanoseconds; {@code Long.MAX_VALUE}
 * means that the event never happened, and -1 that it was not measured.
 *
 * @param strategy the partition tolerance strategy
 * @param fault the scenario
 * @param verdict the analysis of the recorded calls
 * @param states the analysis of the monitors' states
 * @param silent the time from the fault to the last successful {@code isActive()} check
 * on the members that had to stop
 * @param takenOver the time from the fault until the other members ran every monitor
 * @param converged the time from the end of the fault until the cluster had recovered
 * @param took the total duration
 * @param errors the number of errors that the hub logged
 */
record FaultReport(String strategy, Fault fault, Verdict verdict, StateVerdict states, long silent, long takenOver,
        long converged, long took, long errors) {

    static final String HEAD = """
            | result | strategy | scenario | overlapping calls (monitors) | longest in flight | longest gap | lost | states lost (unreported) | states older | starts | silent after | taken over after | recovered after | errors logged | took |
            |---|---|---|---|---|---|---|---|---|---|---|---|---|---|---|
            """;

    /** Return the row of a scenario that ended with an exception. */
    static String abortedRow(String strategy, Fault fault) {
        return "| ABORTED | " + strategy + " | " + fault.title().replace("|", "\\|") + " |\n";
    }

    /** Return the cells that follow the result. */
    String row() {
        return Stream
            .of(this.strategy, this.fault.title().replace("|", "\\|"),
                    this.verdict.overlaps().size() + " (" + this.verdict.overlapping().size() + ")",
                    this.verdict.late() + " ms", this.verdict.gap() + " ms", this.verdict.lost().size(),
                    this.states.lost().size() + " (" + this.states.unreported().size() + ")",
                    this.states.older().size(), this.verdict.starts().size(), seconds(this.silent),
                    seconds(this.takenOver), seconds(this.converged), this.errors, seconds(this.took))
            .map(Object::toString)
            .collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    /** Return the table row, followed by the first few overlaps and starts. */
    String details() {
        return Stream
            .of(Stream.of(row().strip()), this.verdict.overlaps().stream().limit(5),
                    this.verdict.starts().stream().limit(5))
            .flatMap((lines) -> lines)
            .collect(Collectors.joining("\n", "", "\n"));
    }

    private static String seconds(long nanos) {
        if (nanos == Long.MAX_VALUE) {
            return "never";
        }
        return (nanos < 0) ? "" : String.format("%.1f s", TimeUnit.NANOSECONDS.toMillis(nanos) / 1000.0);
    }

}
