package io.processhub.autoconfigure;

import java.lang.reflect.Method;
import java.util.Iterator;
import java.util.ServiceConfigurationError;
import java.util.stream.Stream;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.internal.spring.autoconfigure.HazelcastConfiguration;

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
 * Auto-configuration that keeps Hazelcast's JSR-107 (JCache) provider from changing the
 * application's caching. Hazelcast's jar registers that provider automatically. The
 * application's own provider would then no longer be the only one, and Spring Boot would
 * ignore it. If the application has no provider, Hazelcast would try indefinitely to
 * connect to a server.
 * <p>
 * Applications that select Hazelcast's provider explicitly, or that define their own
 * Hazelcast instance, can still use it.
 */
@AutoConfiguration(afterName = "org.springframework.boot.hazelcast.autoconfigure.HazelcastAutoConfiguration",
        beforeName = "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration")
@ConditionalOnClass(name = CachingProvidersAutoConfiguration.CACHING)
@Conditional(CachingProvidersAutoConfiguration.Selection.class)
public final class CachingProvidersAutoConfiguration {

    static final String CACHING = "javax.cache.Caching";

    /**
     * Removes Hazelcast's provider as a side effect of being evaluated. Spring evaluates
     * this condition after the application's beans have been registered, and before
     * Spring Boot counts the providers. The condition never matches, because there are no
     * beans to define.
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
                    // Another provider is broken. The code that needs it will report
                    // that.
                }
            }
            return false;
        }

        /**
         * Remove Hazelcast from the provider list that JCache keeps for the class loader.
         */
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

        /** Return whether the application uses Hazelcast itself. */
        private static boolean usesHazelcast(ListableBeanFactory beans) {
            return System.getProperty("javax.cache.spi.CachingProvider") != null
                    || System.getProperty("hazelcast.jcache.provider.type") != null
                    || Stream.of(beans.getBeanNamesForType(HazelcastInstance.class, true, false))
                        .anyMatch((name) -> !name.equals(HazelcastConfiguration.OWN));
        }

    }

}
