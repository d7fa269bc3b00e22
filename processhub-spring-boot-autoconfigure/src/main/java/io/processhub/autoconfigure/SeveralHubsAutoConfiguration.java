package io.processhub.autoconfigure;

import io.processhub.internal.spring.autoconfigure.HubConfiguration;
import io.processhub.internal.spring.autoconfigure.OnNamedHubsCondition;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;

/**
 * Auto-configuration for the hubs that are listed under {@code processhub.hubs}. The hubs
 * share one Hazelcast member and are otherwise independent. Each hub has a
 * {@link io.processhub.ProcessHubTemplate} bean with the hub's name, which a qualifier
 * selects. See {@code docs/reference/configuration.md#several-hubs}.
 *
 * @see ProcessHubAutoConfiguration
 */
@AutoConfiguration(before = ProcessHubAutoConfiguration.class,
        afterName = { "org.springframework.boot.hazelcast.autoconfigure.HazelcastAutoConfiguration",
                "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration" })
@ConditionalOnBooleanProperty(name = "processhub.enabled", matchIfMissing = true)
@Conditional(OnNamedHubsCondition.class)
@Import({ HubConfiguration.class, HubProblemDetailsAutoConfiguration.class })
public final class SeveralHubsAutoConfiguration {

}
