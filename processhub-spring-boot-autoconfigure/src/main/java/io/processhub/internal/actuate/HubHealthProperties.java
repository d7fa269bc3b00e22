package io.processhub.internal.actuate;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the hub's health indicator.
 *
 * @param failingShare Fraction of this member's children that must be parked or failing
 * repeatedly for the member to be reported as out of service. Use 1 for all children, or
 * 0 to disable the check. Children that have already worked on this member do not count.
 */
@ConfigurationProperties("management.health.processhub")
public record HubHealthProperties(@DefaultValue("1") double failingShare) {

    public HubHealthProperties {
        if (!(failingShare >= 0 && failingShare <= 1)) {
            throw new IllegalArgumentException("failing-share: " + failingShare + " (expected: 0 to 1)");
        }
    }

}
