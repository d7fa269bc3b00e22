package io.processhub.sample.api;

import java.util.List;
import java.util.Map;

import io.processhub.ProcessHubTemplate;
import io.processhub.sample.History;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/**
 * Endpoints for requests between members. Only members of earlier versions fetch results
 * here.
 */
@RestController
final class InternalController {

    static final String RESULTS = "/internal/results";

    static final String SELF = "/internal/member";

    private final MonitorResults results;

    private final ProcessHubTemplate hub;

    InternalController(MonitorResults results, ProcessHubTemplate hub) {
        this.results = results;
        this.hub = hub;
    }

    /**
     * Identifies the member that handled a request.
     *
     * @param member the member's boot ID
     */
    record Self(String member) {
    }

    @GetMapping(SELF)
    Self self() {
        return new Self(this.hub.localMember().id().value());
    }

    @PostMapping(RESULTS)
    Map<String, History> results(@RequestBody List<String> monitors) {
        return this.results.of(monitors.stream().flatMap((id) -> this.hub.find(id).stream()).toList());
    }

}
