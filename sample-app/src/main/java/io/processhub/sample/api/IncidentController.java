package io.processhub.sample.api;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.ChildProgress;
import io.processhub.MessagePause;
import io.processhub.StateWatch;
import io.processhub.sample.incident.Incident;
import io.processhub.sample.incident.IncidentHistory;
import io.processhub.sample.incident.Incidents;
import io.processhub.sample.incident.RetestApi;
import io.processhub.sample.input.InvalidInputException;
import org.jspecify.annotations.Nullable;

import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/** REST API for the incidents of monitors. */
@RestController
final class IncidentController {

    /** Ends the streams of clients that have left unnoticed. A browser reconnects. */
    private static final Duration STREAM_TIMEOUT = Duration.ofMinutes(5);

    private static final int MAX_SNOOZE_MINUTES = 24 * 60;

    private final Monitors monitors;

    private final @Nullable Incidents incidents;

    private final Set<SseEmitter> streams = ConcurrentHashMap.newKeySet();

    record Report(Incident incident, List<IncidentHistory.Entry> history) {
    }

    record Update(String monitor, @Nullable Incident incident) {
    }

    record RetestUpdate(String monitor, ChildProgress.Status status, RetestApi.@Nullable Tally tally) {
    }

    IncidentController(Monitors monitors, @Nullable Incidents incidents) {
        this.monitors = monitors;
        this.incidents = incidents;
    }

    @GetMapping("/monitors/{id}/incident")
    Report incident(@PathVariable String id) {
        return new Report(
                incidents().find(Monitors.checked(id))
                    .orElseThrow(() -> Problems.notFound("Monitor '" + id + "' has had no incident")),
                incidents().history(id));
    }

    @PostMapping("/monitors/{id}/incident/acknowledge")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void acknowledge(@PathVariable String id) {
        if (!incidents().acknowledge(Monitors.checked(id))) {
            throw Problems.notFound("Monitor '" + id + "' has no incident in progress");
        }
    }

    @PostMapping("/monitors/{id}/incident/snooze")
    MessagePause snooze(@PathVariable String id, @RequestParam(defaultValue = "10") int minutes) {
        if (minutes < 1 || minutes > MAX_SNOOZE_MINUTES) {
            throw new InvalidInputException("minutes: " + minutes + " (expected: 1 to " + MAX_SNOOZE_MINUTES + ")");
        }
        if (incidents().find(this.monitors.require(id).key().value()).isEmpty()) {
            throw Problems.notFound("Monitor '" + id + "' has had no incident");
        }
        return incidents().snooze(id, Duration.ofMinutes(minutes));
    }

    @GetMapping("/incidents/snoozes")
    Map<String, @Nullable Instant> snoozes(@RequestParam(defaultValue = "") String after,
            @RequestParam(defaultValue = "100") int limit) {
        MonitorPage page = this.monitors.page(null, after, MonitorController.requireLimit(limit));
        return incidents().snoozes(page.monitors().stream().map(MonitorRow::id).toList());
    }

    @PostMapping("/monitors/{id}/retest")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void retest(@PathVariable String id) {
        incidents().retest(id, this.monitors.urlOf(id));
    }

    @DeleteMapping("/monitors/{id}/retest")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void cancelRetest(@PathVariable String id) {
        incidents().cancelRetest(Monitors.checked(id));
    }

    /**
     * Stream the incidents of one page of monitors. They share a stream, because browsers
     * allow few connections.
     */
    @GetMapping("/incidents/events")
    SseEmitter events(@RequestParam(defaultValue = "") String after, @RequestParam(defaultValue = "100") int limit)
            throws IOException {
        SseEmitter stream = new SseEmitter(STREAM_TIMEOUT.toMillis());
        // This sends the headers, so that the page knows that it is connected.
        stream.send(SseEmitter.event().comment("connected"));
        List<MonitorRow> page = (this.incidents != null)
                ? this.monitors.page(null, after, MonitorController.requireLimit(limit)).monitors() : List.of();
        for (MonitorRow monitor : page) {
            StateWatch watch = incidents().watch(monitor.id(),
                    (incident) -> stream.send(new Update(monitor.id(), incident.orElse(null))));
            stream.onCompletion(watch::close);
            StateWatch retest = incidents().watchRetest(monitor.id(), (progress) -> {
                if (progress.isPresent()) {
                    send(stream, new RetestUpdate(monitor.id(), progress.get().status(), progress.get().value()));
                }
            });
            stream.onCompletion(retest::close);
            StateWatch result = incidents().watchRetestResult(monitor.id(), (tally) -> {
                if (tally.isPresent()) {
                    send(stream, new RetestUpdate(monitor.id(), ChildProgress.Status.COMPLETED, tally.get()));
                }
            });
            stream.onCompletion(result::close);
        }
        this.streams.add(stream);
        stream.onCompletion(() -> this.streams.remove(stream));
        stream.onTimeout(stream::complete);
        return stream;
    }

    private static void send(SseEmitter stream, RetestUpdate update) throws IOException {
        stream.send(SseEmitter.event().name("retest").data(update));
    }

    /** End the streams, because a graceful shutdown would wait for them. */
    @EventListener(ContextClosedEvent.class)
    void endStreams() {
        this.streams.forEach(SseEmitter::complete);
    }

    private Incidents incidents() {
        if (this.incidents == null) {
            throw Problems.notFound("Incidents need --processhub.durability.store=jdbc.");
        }
        return this.incidents;
    }

}
