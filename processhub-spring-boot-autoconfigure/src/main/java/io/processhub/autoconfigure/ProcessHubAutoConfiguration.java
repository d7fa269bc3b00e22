package io.processhub.autoconfigure;

import io.processhub.ProcessHubTemplate;
import io.processhub.internal.Hub;
import io.processhub.internal.Templates;
import io.processhub.internal.spring.autoconfigure.HubConfiguration;
import io.processhub.internal.spring.autoconfigure.OnNamedHubsCondition;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Import;

/**
 * Auto-configuration for a single hub and its {@link ProcessHubTemplate}. Applies unless
 * {@code processhub.enabled} is {@code false} or {@code processhub.hubs} is set. {@code
 * docs/reference/configuration.md} lists the starter's effects on the rest of the
 * application.
 *
 * @see SeveralHubsAutoConfiguration
 */
@AutoConfiguration(afterName = { "org.springframework.boot.hazelcast.autoconfigure.HazelcastAutoConfiguration",
        "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration" })
@ConditionalOnBooleanProperty(name = "processhub.enabled", matchIfMissing = true)
@Conditional(OnNamedHubsCondition.None.class)
@Import({ HubConfiguration.class, HubProblemDetailsAutoConfiguration.class })
public final class ProcessHubAutoConfiguration {

    // The bean remains if the application has a template of its own, because a subclass
    // needs this one for its constructor.
    @Bean
    @Fallback
    @ConditionalOnMissingBean(name = "processHubTemplate")
    ProcessHubTemplate processHubTemplate(Hub hub) {
        return Templates.of(hub);
    }

}
