package io.processhub.sample.api;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * A page of monitors, sorted by ID.
 *
 * @param monitors the monitors on this page
 * @param next the {@code after} parameter for the next page, or {@code null} on the last
 * page
 */
record MonitorPage(List<MonitorRow> monitors, @Nullable String next) {

    /**
     * Create a page of at most {@code limit} monitors. If more monitors are given, the
     * page points to a next page.
     */
    static MonitorPage of(List<MonitorRow> rows, int limit) {
        if (rows.size() <= limit) {
            return new MonitorPage(rows, null);
        }
        return new MonitorPage(rows.subList(0, limit), rows.get(limit - 1).id());
    }

}
