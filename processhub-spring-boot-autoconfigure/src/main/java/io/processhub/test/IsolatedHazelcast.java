package io.processhub.test;

import com.hazelcast.config.Config;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.instance.EndpointQualifier;
import io.processhub.internal.hazelcast.TrainingRun;
import io.processhub.internal.spring.test.FreePorts;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.hazelcast.autoconfigure.HazelcastConfigCustomizer;
import org.springframework.util.ClassUtils;

/**
 * Isolates a Hazelcast member that the application configures itself and that its hub
 * uses. Instances that the application starts programmatically are not affected.
 */
final class IsolatedHazelcast implements BeanPostProcessor {

    private final String clusterName;

    IsolatedHazelcast(String clusterName) {
        this.clusterName = clusterName;
    }

    static void addTo(ConfigurableListableBeanFactory beans, String clusterName) {
        IsolatedHazelcast alone = new IsolatedHazelcast(clusterName);
        beans.addBeanPostProcessor(alone);
        if (ClassUtils.isPresent("org.springframework.boot.hazelcast.autoconfigure.HazelcastConfigCustomizer",
                beans.getBeanClassLoader())) {
            OfFile.addTo(beans, alone);
        }
    }

    /** Isolate a Hazelcast configuration that is declared as a bean. */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof Config config) {
            isolate(config);
        }
        return bean;
    }

    private void isolate(Config config) {
        config.setClusterName(this.clusterName);
        if (config.getInstanceName() != null) {
            // Another cached context may already have an instance with this name.
            config.setInstanceName(config.getInstanceName() + "-" + this.clusterName);
        }
        // Avoid the default port, which other members probe.
        int port = FreePorts.first(1);
        config.getNetworkConfig().setPort(port).setPortAutoIncrement(true).setJoin(TrainingRun.noJoin());
        config.getAdvancedNetworkConfig().setJoin(TrainingRun.noJoin());
        if (config.getAdvancedNetworkConfig()
            .getEndpointConfigs()
            .get(EndpointQualifier.MEMBER) instanceof ServerSocketEndpointConfig members) {
            members.setPort(port).setPortAutoIncrement(true);
        }
    }

    /**
     * Isolates a configuration that Spring Boot reads from a file. A separate class
     * because Boot's Hazelcast module is optional.
     */
    private static final class OfFile {

        static void addTo(ConfigurableListableBeanFactory beans, IsolatedHazelcast alone) {
            HazelcastConfigCustomizer customizer = alone::isolate;
            beans.registerSingleton("processHubAloneHazelcast", customizer);
        }

    }

}
