package io.processhub.sample.api;

import java.util.List;

import io.processhub.sample.CallResult;
import io.processhub.sample.History;
import org.jspecify.annotations.Nullable;

/**
 * A monitor with its results.
 *
 * @param monitor the monitor's registry data
 * @param answered whether the monitor's member supplied its results; if not, the
 * remaining components are empty
 * @param paused whether the monitor is paused
 * @param calls the total number of checks
 * @param uptime the fraction of successful checks, from 0 to 1, or {@code null} if there
 * were no checks
 * @param averageMillis the average duration of the latest checks, or {@code null} if
 * there are no results
 * @param results the latest results, newest first
 */
record MonitorReport(MonitorRow monitor, boolean answered, boolean paused, long calls, @Nullable Double uptime,
        @Nullable Double averageMillis, List<CallResult> results) {

    static MonitorReport of(MonitorRow monitor, @Nullable History found) {
        History history = (found != null) ? found : History.NONE;
        List<CallResult> results = history.results();
        Double uptime = (history.calls() > 0) ? (double) history.up() / history.calls() : null;
        Double millis = results.isEmpty() ? null
                : (double) results.stream().mapToLong(CallResult::millis).sum() / results.size();
        return new MonitorReport(monitor, found != null, history.paused() || monitor.state().equals(MonitorRow.PAUSED),
                history.calls(), uptime, millis, results);
    }

    /**
     * A page of reports, sorted by monitor ID.
     *
     * @param next the {@code after} parameter for the next page, or {@code null} on the
     * last page
     */
    record Page(List<MonitorReport> monitors, @Nullable String next) {
    }

}
