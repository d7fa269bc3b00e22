package io.processhub.sample.api;

import io.processhub.RedundancyStrategy;
import io.processhub.Role;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.sample.input.InvalidInputException;
import org.jspecify.annotations.Nullable;

import org.springframework.stereotype.Component;

/**
 * Validates the {@code mode} request parameter. Whether monitors have standby replicas is
 * a setting of the whole hub. A request cannot change the mode, and is rejected if it
 * asks for a different one.
 */
@Component
final class MonitorMode {

    private static final String ACTIVE_PASSIVE = "active-passive";

    private final RedundancyStrategy redundancy;

    MonitorMode(HubSettings settings) {
        this.redundancy = settings.redundancy();
    }

    /**
     * Check that the hub runs monitors in the requested mode.
     * @param mode the requested mode, or {@code null} to accept any mode
     * @throws InvalidInputException if the mode is unknown or the hub uses another one
     */
    void require(@Nullable String mode) {
        if (mode == null) {
            return;
        }
        if (!mode.equals(ACTIVE_PASSIVE)) {
            throw new InvalidInputException("mode: " + mode + " (expected: " + ACTIVE_PASSIVE + ")");
        }
        if (this.redundancy.copies(2) < 2 || this.redundancy.role(1) != Role.PASSIVE) {
            throw new InvalidInputException("mode: " + mode + " is not enabled. Omit the mode, or start all members"
                    + " with --spring.profiles.active=active-passive.");
        }
    }

}
