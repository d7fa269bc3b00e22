package io.processhub.sample.api;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.ProcessHubTemplate;
import io.processhub.Scope;
import io.processhub.StartOptions;
import io.processhub.StartResult;
import io.processhub.StopResult;
import io.processhub.sample.History;
import io.processhub.sample.MonitorApi;
import io.processhub.sample.UptimeMonitor;
import io.processhub.sample.incident.Incidents;
import io.processhub.sample.input.InvalidInputException;
import org.jspecify.annotations.Nullable;

import org.springframework.stereotype.Service;

/** Starts, stops and looks up monitors anywhere in the cluster. */
@Service
final class Monitors {

    /**
     * The maximum time to wait for the hub. This is only a safety net, because the hub's
     * own timeout is shorter and reports an error for each affected child.
     */
    private static final int MAX_WAIT_SECONDS = 60;

    /** Starts are slow if the running monitors already use all CPU time. */
    private static final int MIN_STARTS_PER_SECOND = 1;

    private final ProcessHubTemplate hub;

    private final MonitorResults results;

    private final @Nullable Incidents incidents;

    Monitors(ProcessHubTemplate hub, MonitorResults results, @Nullable Incidents incidents) {
        this.incidents = incidents;
        this.hub = hub;
        this.results = results;
    }

    /**
     * Start the monitors that do not exist yet; the result lists existing ones as errors.
     * The hub paces a large request, and times out only if it makes no progress.
     */
    StartResult start(List<ChildSpec> specs) {
        StartResult result = await(this.hub.startAll(specs, StartOptions.defaults().checkExisting(false)),
                MAX_WAIT_SECONDS + specs.size() / MIN_STARTS_PER_SECOND);
        if (this.incidents != null && !result.started().isEmpty()) {
            // A monitor that was stopped in the dashboard leaves its snooze behind.
            this.incidents.endSnoozes(result.started().keySet().stream().map(ChildKey::value).toList());
        }
        return result;
    }

    void stop(String id) {
        StopResult result = await(this.hub.stop(checked(id)));
        if (!result.isOk()) {
            throw Problems.of(result.errors().getFirst());
        }
        if (this.incidents != null) {
            this.incidents.close(id);
        }
    }

    MonitorPage page(@Nullable String tag, String after, int limit) {
        return MonitorPage.of(list(tag, after, limit + 1).map(MonitorRow::of).toList(), limit);
    }

    private Stream<ChildRecord> list(@Nullable String tag, String after, int limit) {
        // Read further pages as needed, because incidents and schedules are children too.
        Stream<ChildRecord> rows = (tag == null)
                ? Stream
                    .iterate(this.hub.children(Scope.GLOBAL, after, limit), (page) -> !page.isEmpty(),
                            (page) -> this.hub.children(Scope.GLOBAL, page.getLast().key().value(), limit))
                    .flatMap(List::stream)
                : this.hub.withTag(tag).stream().filter((row) -> row.key().value().compareTo(after) > 0);
        return rows.filter(UptimeMonitor::isMonitor).limit(limit);
    }

    MonitorReport report(String id) {
        ChildRecord row = require(id);
        History found = this.results.of(List.of(row)).get(id);
        if (found == null && runs(row) && !row.isPaused()) {
            throw Problems.unavailable("Monitor '" + id + "' runs on " + MonitorRow.of(row).member()
                    + ", but that member is not responding or the monitor is moving. Try again.");
        }
        return MonitorReport.of(MonitorRow.of(row), found);
    }

    String urlOf(String id) {
        return MonitorRow.of(require(id)).url();
    }

    ChildRecord require(String id) {
        return this.hub.find(checked(id)).filter(UptimeMonitor::isMonitor).orElseThrow(() -> notFound(id));
    }

    private static RuntimeException notFound(String id) {
        return Problems.notFound("Monitor '" + id + "' does not exist");
    }

    private static boolean runs(ChildRecord row) {
        return row.active().filter((claim) -> claim.state() != Claim.State.FAILED).isPresent();
    }

    /** Return a page of monitors with the results from those members that respond. */
    MonitorReport.Page reports(@Nullable String tag, String after, int limit) {
        List<ChildRecord> rows = list(tag, after, limit + 1).toList();
        List<ChildRecord> shown = rows.subList(0, Math.min(limit, rows.size()));
        Map<String, History> found = this.results.of(shown);
        return new MonitorReport.Page(shown.stream()
            .map((row) -> MonitorReport.of(MonitorRow.of(row), found.get(row.key().value())))
            .toList(), (rows.size() > limit) ? shown.getLast().key().value() : null);
    }

    /** Pause or resume a monitor, wherever it runs. */
    void pause(String id, boolean on) {
        ChildRecord row = require(id);
        if (row.isPaused()) {
            // An operator has paused the whole child, which therefore accepts no calls.
            if (on) {
                return;
            }
            await(this.hub.resume(id)).errors().forEach((error) -> {
                throw Problems.of(error);
            });
        }
        MonitorApi monitor = this.hub.client(MonitorApi.class, id);
        if (on) {
            monitor.pause();
        }
        else {
            monitor.resume();
        }
    }

    /** Return the given ID if a monitor can have it, and reject it otherwise. */
    static String checked(String id) {
        if (UptimeMonitor.isReserved(id)) {
            throw notFound(id);
        }
        try {
            return ChildKey.of(id).value();
        }
        catch (IllegalArgumentException ex) {
            throw new InvalidInputException(String.valueOf(ex.getMessage()));
        }
    }

    private static <T> T await(CompletableFuture<T> answer) {
        return await(answer, MAX_WAIT_SECONDS);
    }

    private static <T> T await(CompletableFuture<T> answer, int seconds) {
        try {
            return answer.get(seconds, TimeUnit.SECONDS);
        }
        catch (TimeoutException ex) {
            throw Problems.unavailable(
                    "The members did not respond within " + seconds + " s. The request may still take effect.");
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw Problems.unavailable("This member is shutting down. Send the request to another member.");
        }
        catch (ExecutionException ex) {
            throw (ex.getCause() instanceof RuntimeException failure) ? failure : new IllegalStateException(ex);
        }
    }

}
