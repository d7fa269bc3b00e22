package io.processhub.autoconfigure;

import java.lang.reflect.Method;
import java.util.Iterator;
import java.util.ServiceConfigurationError;
import java.util.stream.Stream;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.internal.autoconfigure.HazelcastConfiguration;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Lets the application's cache be as it would be without Hazelcast's jar, which offers
 * itself as a provider of JSR 107: the application's own provider would not be the only
 * one any more, and so not be used; where there is none, Hazelcast would try for ever to
 * connect to a server. Who names Hazelcast's provider still gets it.
 */
@AutoConfiguration(afterName = "org.springframework.boot.hazelcast.autoconfigure.HazelcastAutoConfiguration",
        beforeName = "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration")
@ConditionalOnClass(name = CachingProvidersAutoConfiguration.CACHING)
@Conditional(CachingProvidersAutoConfiguration.Selection.class)
public final class CachingProvidersAutoConfiguration {

    static final String CACHING = "javax.cache.Caching";

    /**
     * Looks when the beans of the application are known, and before Boot counts the
     * providers. There is nothing to configure after that.
     */
    static final class Selection implements ConfigurationCondition {

        @Override
        public ConfigurationPhase getConfigurationPhase() {
            return ConfigurationPhase.REGISTER_BEAN;
        }

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            if (context.getBeanFactory() != null && !usesHazelcast(context.getBeanFactory())) {
                try {
                    removeHazelcast(ClassUtils.resolveClassName(CACHING, context.getClassLoader()));
                }
                catch (ServiceConfigurationError ex) {
                    // another provider cannot be used, which matters to those who need
                    // one
                }
            }
            return false;
        }

        /** They are kept by the class loader of the application. */
        private static void removeHazelcast(Class<?> caching) {
            Method method = ClassUtils.getMethod(caching, "getCachingProviders");
            if (ReflectionUtils.invokeMethod(method, null) instanceof Iterable<?> providers) {
                for (Iterator<?> each = providers.iterator(); each.hasNext();) {
                    if (each.next().getClass().getName().startsWith("com.hazelcast.")) {
                        each.remove();
                    }
                }
            }
        }

        /** Whether the application has Hazelcast for purposes of its own. */
        private static boolean usesHazelcast(ListableBeanFactory beans) {
            return System.getProperty("javax.cache.spi.CachingProvider") != null
                    || System.getProperty("hazelcast.jcache.provider.type") != null
                    || Stream.of(beans.getBeanNamesForType(HazelcastInstance.class, true, false))
                        .anyMatch((name) -> !name.equals(HazelcastConfiguration.OWN));
        }

    }

}
