package io.processhub.sample;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonCreator;
import org.jspecify.annotations.Nullable;

/**
 * What a monitor knows, and takes along when it moves. A member may have 100,000 of them,
 * each twice: here, and as the state that is kept for its successor.
 *
 * @param log its last calls, newest first, as {@link CallLog} writes them
 * @param calls how many it has made in all
 * @param up how many of them found that the endpoint works
 * @param paused whether it is to call nothing
 */
public record History(String log, long calls, long up, boolean paused) {

    public static final History NONE = new History("", 0, 0, false);

    /** Most results that are kept. */
    static final int LONGEST = 20;

    /** States that earlier versions left in a database have results instead of a log. */
    @JsonCreator
    static History of(@Nullable String log, @Nullable List<CallResult> results, long calls, long up, boolean paused) {
        return new History((log != null) ? log : log((results != null) ? results.stream() : Stream.empty()), calls, up,
                paused);
    }

    /** Its last calls, newest first. */
    public List<CallResult> results() {
        return CallLog.read(this.log);
    }

    private static String log(Stream<CallResult> results) {
        return CallLog.write(results.limit(LONGEST).toList());
    }

    /** One call more. */
    History with(CallResult result) {
        return new History(log(Stream.concat(Stream.of(result), results().stream())), this.calls + 1,
                this.up + (result.isUp() ? 1 : 0), this.paused);
    }

    History paused(boolean paused) {
        return new History(this.log, this.calls, this.up, paused);
    }

    /**
     * The newest results of both, and the counts of the one that has called more often.
     */
    History with(History other) {
        History busier = (this.calls >= other.calls) ? this : other;
        return new History(
                log(Stream.concat(results().stream(), other.results().stream())
                    .distinct()
                    .sorted(Comparator.comparing(CallResult::time).reversed())),
                busier.calls, busier.up, this.paused || other.paused);
    }

}
