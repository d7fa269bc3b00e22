package io.processhub.internal.execution.type;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Excludes child types from injection, which would create an instance outside the hub.
 *
 * @see ChildInjectionFailureAnalyzer
 */
public final class ChildInjectionGuard implements BeanFactoryPostProcessor {

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        SpringChildTypes.annotated(beans, (name, _, _) -> {
            beans.getBeanDefinition(name).setAutowireCandidate(false);
            beans.getMergedBeanDefinition(name).setAutowireCandidate(false);
        });
    }

}
