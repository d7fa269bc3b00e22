package io.processhub.sample.api;

import java.util.List;

import io.processhub.sample.CallResult;
import io.processhub.sample.History;
import org.jspecify.annotations.Nullable;

/**
 * All that is known of one monitor.
 *
 * @param monitor its row in the registry
 * @param answered whether its member has told what follows; if not, that is empty
 * @param paused whether it calls nothing at the moment
 * @param calls how many it has made in all
 * @param uptime share of them that were good, from 0 to 1; null if there are none
 * @param averageMillis how long a call took lately; null if there are no results
 * @param results what it found last, newest first
 */
record MonitorReport(MonitorRow monitor, boolean answered, boolean paused, long calls, @Nullable Double uptime,
        @Nullable Double averageMillis, List<CallResult> results) {

    static MonitorReport of(MonitorRow monitor, @Nullable History found) {
        History history = (found != null) ? found : History.NONE;
        List<CallResult> results = history.results();
        Double uptime = (history.calls() > 0) ? (double) history.up() / history.calls() : null;
        Double millis = results.isEmpty() ? null
                : (double) results.stream().mapToLong(CallResult::millis).sum() / results.size();
        return new MonitorReport(monitor, found != null, history.paused(), history.calls(), uptime, millis, results);
    }

    /**
     * Some monitors with what they found, sorted by name.
     *
     * @param next what to pass as {@code after} for the next page, null if this is the
     * last one
     */
    record Page(List<MonitorReport> monitors, @Nullable String next) {
    }

}
