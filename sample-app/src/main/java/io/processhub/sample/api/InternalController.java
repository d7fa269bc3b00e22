package io.processhub.sample.api;

import io.processhub.ProcessHubTemplate;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The endpoint for requests between members. */
@RestController
final class InternalController {

    static final String SELF = "/internal/member";

    private final ProcessHubTemplate hub;

    InternalController(ProcessHubTemplate hub) {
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

}
