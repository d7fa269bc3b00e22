package io.processhub.internal.actuate;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * What makes a hub ill.
 *
 * @param failingShare Share of the children of this member, up to 1 for all, that have to
 * fail again and again to take it out of service; 0 if that never does.
 */
@ConfigurationProperties("management.health.processhub")
public record HubHealthProperties(@DefaultValue("1") double failingShare) {

    public HubHealthProperties {
        if (!(failingShare >= 0 && failingShare <= 1)) {
            throw new IllegalArgumentException("failing-share: " + failingShare + " (expected: 0 to 1)");
        }
    }

}
