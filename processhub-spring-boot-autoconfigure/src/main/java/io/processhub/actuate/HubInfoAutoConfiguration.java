package io.processhub.actuate;

import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.spring.actuate.HubInfoContributor;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.info.ConditionalOnEnabledInfoContributor;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration that adds the hubs to the {@code info} endpoint. Set {@code
 * management.info.processhub.enabled} to {@code false} to disable it.
 */
@AutoConfiguration(afterName = "io.processhub.autoconfigure.ProcessHubAutoConfiguration")
@ConditionalOnClass({ InfoContributor.class, ConditionalOnEnabledInfoContributor.class })
@ConditionalOnBean(HubParts.class)
public final class HubInfoAutoConfiguration {

    @Bean
    @ConditionalOnEnabledInfoContributor("processhub")
    @ConditionalOnMissingBean(name = "processHubInfoContributor")
    InfoContributor processHubInfoContributor(ObjectProvider<HubParts> hubs) {
        return new HubInfoContributor(hubs.orderedStream().toList());
    }

}
