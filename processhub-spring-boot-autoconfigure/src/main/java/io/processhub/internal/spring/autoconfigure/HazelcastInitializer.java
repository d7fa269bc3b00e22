package io.processhub.internal.spring.autoconfigure;

import io.processhub.internal.hazelcast.bridge.SteadyClock;
import io.processhub.internal.support.startup.HubStartException;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;

/** Prepares the JVM before any bean can start a Hazelcast instance. */
final class HazelcastInitializer implements BeanFactoryPostProcessor {

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        String checkpoint = DefaultLifecycleProcessor.CHECKPOINT_PROPERTY_NAME;
        if (DefaultLifecycleProcessor.ON_REFRESH_VALUE.equalsIgnoreCase(SpringProperties.getProperty(checkpoint))) {
            throw new HubStartException(checkpoint
                    + " is set, but ProcessHub does not support checkpoint and restore (CRaC): the member"
                    + " would join the cluster before the checkpoint, and all JVMs restored from that checkpoint "
                    + "would share one member ID.",
                    "Remove " + checkpoint + ". To start faster, create an AOT cache in a training run with -D"
                            + DefaultLifecycleProcessor.EXIT_PROPERTY_NAME + "=onRefresh.",
                    null);
        }
        SteadyClock.install();
    }

}
