package io.processhub.sample;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonCreator;
import org.jspecify.annotations.Nullable;

/**
 * A monitor's state, which is checkpointed and handed over when the monitor moves. It
 * must be compact: a member may run 100,000 monitors and holds each history twice, in the
 * monitor and in its checkpoint.
 *
 * @param log the latest results, newest first, encoded by {@link CallLog}
 * @param calls the total number of checks
 * @param up the number of successful checks
 * @param paused whether the monitor is paused
 * @param since the time of the first check in epoch milliseconds, or 0 if it is unknown
 */
public record History(String log, long calls, long up, boolean paused, long since) {

    public static final History NONE = new History("", 0, 0, false, 0);

    static final int MAX_RESULTS = 20;

    /**
     * Deserialize a history. This also accepts the format of earlier versions of the
     * sample, whose checkpoints have a {@code results} list instead of a {@code log}.
     */
    @JsonCreator
    static History of(@Nullable String log, @Nullable List<CallResult> results, long calls, long up, boolean paused,
            @Nullable Long since) {
        return new History((log != null) ? log : log((results != null) ? results.stream() : Stream.empty()), calls, up,
                paused, (since != null) ? since : 0);
    }

    /** Return the latest results, newest first. */
    public List<CallResult> results() {
        return CallLog.read(this.log);
    }

    private static String log(Stream<CallResult> results) {
        return CallLog.write(results.limit(MAX_RESULTS).toList());
    }

    /** Return a copy with the given result added. */
    History with(CallResult result) {
        return new History(log(Stream.concat(Stream.of(result), results().stream())), this.calls + 1,
                this.up + (result.isUp() ? 1 : 0), this.paused,
                (this.calls == 0) ? result.time().toEpochMilli() : this.since);
    }

    History paused(boolean paused) {
        return new History(this.log, this.calls, this.up, paused, this.since);
    }

    /**
     * Merge two histories, taking the newest results of both and the counters of the
     * history with more checks.
     */
    History with(History other) {
        History busier = (this.calls >= other.calls) ? this : other;
        return new History(
                log(Stream.concat(results().stream(), other.results().stream())
                    .distinct()
                    .sorted(Comparator.comparing(CallResult::time).reversed())),
                busier.calls, busier.up, this.paused || other.paused,
                (this.calls == 0 || other.calls == 0) ? busier.since : Math.min(this.since, other.since));
    }

}
