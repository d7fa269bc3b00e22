package io.processhub.sample.api;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

import io.processhub.redundancy.Replication.Model;
import io.processhub.sample.input.InvalidInputException;

/**
 * Validates the {@code mode} request parameter. Whether monitors have standby replicas is
 * a setting of the whole hub. A request cannot change the mode, and is rejected if it
 * asks for a different one.
 */
@Component
final class MonitorMode {

    private static final String ACTIVE_PASSIVE = "active-passive";

    private final boolean hasStandbys;

    MonitorMode(Environment environment) {
        Binder properties = Binder.get(environment);
        String strategy = properties.bind("processhub.redundancy.strategy", String.class).orElse("");
        String factor = properties.bind("processhub.redundancy.replication.factor", String.class).orElse("");
        Model model = properties.bind("processhub.redundancy.replication.model", Model.class)
            .orElse(Model.ACTIVE_ACTIVE);
        this.hasStandbys = "replication".equals(strategy) && !"1".equals(factor) && model == Model.ACTIVE_PASSIVE;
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
        if (!this.hasStandbys) {
            throw new InvalidInputException("mode: " + mode + " is not enabled. Omit the mode, or start all members"
                    + " with --spring.profiles.active=active-passive.");
        }
    }

}
