package io.processhub.internal.spring.actuate;

import java.util.Set;

import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the {@code processhub} endpoint.
 *
 * @param showValues When to show the values of children's arguments, metadata and stored
 * state.
 * @param roles Roles used to determine whether a user is authorized to be shown values.
 * When empty, all authenticated users are authorized.
 */
@ConfigurationProperties("management.endpoint.processhub")
public record ProcessHubEndpointProperties(@DefaultValue("never") Show showValues, @DefaultValue Set<String> roles) {

    public ProcessHubEndpointProperties {
        roles = Set.copyOf(roles);
    }

    public boolean shows(SecurityContext context) {
        return this.showValues.isShown(context, this.roles);
    }

}
