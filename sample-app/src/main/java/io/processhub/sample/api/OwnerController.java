package io.processhub.sample.api;

import io.processhub.ChildKey;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Demonstrates how the load balancer routes a request to a monitor's member. */
@RestController
final class OwnerController {

    private final OwnerClient owners;

    OwnerController(OwnerClient owners) {
        this.owners = owners;
    }

    /** Forward the request to the member that runs the monitor, and return its ID. */
    @GetMapping("/monitors/{id}/owner")
    InternalController.Self owner(@PathVariable String id) {
        return this.owners.findOwner(ChildKey.of(Monitors.checked(id)));
    }

}
