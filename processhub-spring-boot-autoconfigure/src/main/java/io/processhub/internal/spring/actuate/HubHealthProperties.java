package io.processhub.internal.spring.actuate;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the hub's health indicator.
 *
 * @param failingShare Fraction of a type's children on this member that must be parked or
 * keep failing for the member to be out of service, if the type was working on another
 * member and has never worked here. In the readiness group, a new member instead has to
 * prove itself with borrowed children. Use 0 to disable both checks.
 */
@ConfigurationProperties("management.health.processhub")
public record HubHealthProperties(@DefaultValue("1") double failingShare) {

    public HubHealthProperties {
        if (!(failingShare >= 0 && failingShare <= 1)) {
            throw new IllegalArgumentException("failing-share: " + failingShare + " (expected: 0 to 1)");
        }
    }

}
