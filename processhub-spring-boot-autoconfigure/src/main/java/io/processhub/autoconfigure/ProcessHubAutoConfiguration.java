package io.processhub.autoconfigure;

import io.processhub.Hub;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.autoconfigure.HubConfiguration;
import io.processhub.internal.autoconfigure.OnNamedHubsCondition;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;

/**
 * Auto-configuration for a single hub and its {@link ProcessHubTemplate}. Applies unless
 * {@code processhub.enabled} is {@code false} or {@code processhub.hubs} is set.
 *
 * @see SeveralHubsAutoConfiguration
 */
@AutoConfiguration(afterName = "org.springframework.boot.hazelcast.autoconfigure.HazelcastAutoConfiguration")
@ConditionalOnBooleanProperty(name = "processhub.enabled", matchIfMissing = true)
@Conditional(OnNamedHubsCondition.None.class)
@Import(HubConfiguration.class)
public final class ProcessHubAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    ProcessHubTemplate processHubTemplate(Hub hub) {
        return new ProcessHubTemplate(hub);
    }

}
