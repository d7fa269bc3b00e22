package io.processhub.sample.api;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import io.processhub.ChildCallException;
import io.processhub.ChildError;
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
import io.processhub.sample.Pausable;
import io.processhub.sample.input.InvalidInputException;
import org.jspecify.annotations.Nullable;

import org.springframework.stereotype.Service;

/** The monitors of the whole cluster, as this member can start, stop and find them. */
@Service
final class Monitors {

    /** The hub answers sooner, with an error for each child that got no answer. */
    private static final int LONGEST_WAIT_SECONDS = 60;

    private static final int AT_ONCE = 5000;

    /** For as many as that. A few are answered sooner, also if there is no quorum. */
    private static final Duration LONGEST_START = Duration.ofSeconds(30);

    private static final Duration MOMENT = Duration.ofSeconds(2);

    private final ProcessHubTemplate hub;

    private final MonitorResults results;

    Monitors(ProcessHubTemplate hub, MonitorResults results) {
        this.hub = hub;
        this.results = results;
    }

    /**
     * Starts those that do not exist; the result names those that do. One call for very
     * many would be one moment in which everything waits for it.
     */
    StartResult start(List<ChildSpec> specs) {
        Map<ChildKey, List<Claim>> started = new LinkedHashMap<>();
        List<ChildError> errors = new ArrayList<>();
        StartOptions few = StartOptions.defaults().checkExisting(false);
        StartOptions options = (specs.size() < AT_ONCE) ? few : few.timeout(LONGEST_START);
        for (int i = 0; i < specs.size(); i += AT_ONCE) {
            StartResult some = await(this.hub.startAll(specs.subList(i, Math.min(i + AT_ONCE, specs.size())), options));
            started.putAll(some.started());
            errors.addAll(some.errors());
        }
        return new StartResult(started, errors, false);
    }

    void stop(String id) {
        StopResult result = await(this.hub.stop(checked(id)));
        if (!result.isOk()) {
            throw Problems.of(result.errors().getFirst());
        }
    }

    MonitorPage page(@Nullable String tag, String after, int limit) {
        return MonitorPage.of(list(tag, after, limit + 1).map(MonitorRow::of).toList(), limit);
    }

    private Stream<ChildRecord> list(@Nullable String tag, String after, int limit) {
        if (tag == null) {
            return this.hub.children(Scope.GLOBAL, after, limit).stream();
        }
        return this.hub.withTag(tag).stream().filter((row) -> row.key().value().compareTo(after) > 0).limit(limit);
    }

    /** Asks again for a moment: a start is answered just before the monitor runs. */
    MonitorReport report(String id) {
        long end = System.nanoTime() + MOMENT.toNanos();
        while (true) {
            ChildRecord row = this.hub.find(checked(id))
                .orElseThrow(() -> Problems.notFound("there is no monitor '" + id + "'"));
            History found = this.results.of(List.of(row)).get(id);
            if (found != null || !runs(row)) {
                return MonitorReport.of(MonitorRow.of(row), found);
            }
            if (System.nanoTime() - end > 0) {
                throw Problems.unavailable("monitor '" + id + "' runs on " + MonitorRow.of(row).member()
                        + ", which does not answer, or it is on its way to another one; ask again");
            }
            LockSupport.parkNanos(MOMENT.toNanos() / 40);
        }
    }

    private static boolean runs(ChildRecord row) {
        return row.active().filter((claim) -> claim.state() != Claim.State.FAILED).isPresent();
    }

    /** A page with what the monitors found, as far as their members answer. */
    MonitorReport.Page reports(@Nullable String tag, String after, int limit) {
        List<ChildRecord> rows = list(tag, after, limit + 1).toList();
        List<ChildRecord> shown = rows.subList(0, Math.min(limit, rows.size()));
        Map<String, History> found = this.results.of(shown);
        return new MonitorReport.Page(shown.stream()
            .map((row) -> MonitorReport.of(MonitorRow.of(row), found.get(row.key().value())))
            .toList(), (rows.size() > limit) ? shown.getLast().key().value() : null);
    }

    /** Lets a monitor call nothing, or call again, wherever it runs. */
    void pause(String id, boolean on) {
        if (this.hub.find(checked(id)).isEmpty()) {
            throw Problems.notFound("there is no monitor '" + id + "'");
        }
        Pausable monitor = this.hub.client(Pausable.class, id);
        try {
            if (on) {
                monitor.pause();
            }
            else {
                monitor.resume();
            }
        }
        catch (ChildCallException ex) {
            throw Problems.unavailable(String.valueOf(ex.getMessage()));
        }
    }

    /** The name of a monitor, if it can be one. */
    static String checked(String id) {
        try {
            return ChildKey.of(id).value();
        }
        catch (IllegalArgumentException ex) {
            throw new InvalidInputException(String.valueOf(ex.getMessage()));
        }
    }

    private static <T> T await(CompletableFuture<T> answer) {
        try {
            return answer.get(LONGEST_WAIT_SECONDS, TimeUnit.SECONDS);
        }
        catch (TimeoutException ex) {
            throw Problems
                .unavailable("no answer within " + LONGEST_WAIT_SECONDS + " s; it may still happen, look again");
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw Problems.unavailable("this member is about to stop; ask another one");
        }
        catch (ExecutionException ex) {
            throw (ex.getCause() instanceof RuntimeException failure) ? failure : new IllegalStateException(ex);
        }
    }

}
