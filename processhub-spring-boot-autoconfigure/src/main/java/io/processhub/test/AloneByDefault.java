package io.processhub.test;

import java.util.List;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Isolates the hub of each Spring test context, so that it joins neither an application
 * on the same machine nor another cached context, unless the test configures a cluster.
 * Registered in {@code META-INF/spring.factories}. All instances are equal, so that tests
 * with the same configuration share a context.
 */
record AloneByDefault() implements ContextCustomizerFactory, ContextCustomizer {

    @Override
    public ContextCustomizer createContextCustomizer(Class<?> testClass,
            List<ContextConfigurationAttributes> attributes) {
        return this;
    }

    /**
     * Defer the work to a post-processor, because the test's own properties are complete
     * only when the context starts to refresh.
     */
    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        context.addBeanFactoryPostProcessor(new IsolatedHubSettings(context.getEnvironment()));
    }

}
