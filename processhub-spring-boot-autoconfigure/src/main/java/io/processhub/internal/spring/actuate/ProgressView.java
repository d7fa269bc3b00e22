package io.processhub.internal.spring.actuate;

import java.nio.charset.StandardCharsets;
import java.util.List;

import io.processhub.Json;
import io.processhub.internal.core.protocol.ProgressExchange;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;

/**
 * The running work of a child that has published its progress. The values are withheld
 * and masked like a state.
 *
 * @param unresponsive the child's members that are silent, and whose work is missing
 */
public record ProgressView(List<Row> running, List<String> unresponsive) implements OperationResponseBody {

    /**
     * One execution.
     *
     * @param status whether the value can be shown
     * @param json the sanitized value as JSON text, if it can be shown
     */
    public record Row(String workId, String method, StateView.Status status, @Nullable String json) {
    }

    public static ProgressView of(OperatedHub hub, Query query, SanitizedValues values) {
        int limit = query.pageSize();
        List<ProgressExchange.Report> reports = hub.hub().watches().progress().read(query.key());
        return new ProgressView(reports.stream().limit(limit).map((report) -> row(report, values)).toList(),
                hub.silentHolders(List.of(query.key())));
    }

    private static Row row(ProgressExchange.Report report, SanitizedValues values) {
        Json json = report.json();
        SanitizedJson shown = SanitizedJson.of("progress",
                (json != null) ? json.text().getBytes(StandardCharsets.UTF_8) : null, values);
        return new Row(report.workId(), report.method(), shown.status(), shown.text());
    }

}
