package io.processhub.starter;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Properties;

import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.OptionalFeature;
import javax.cache.spi.CachingProvider;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.autoconfigure.CachingProvidersAutoConfiguration;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests caching in an application that has Hazelcast only through the starter. */
@Tag("configuration")
class CachingProvidersTest {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(CacheAutoConfiguration.class, CachingProvidersAutoConfiguration.class))
        .withUserConfiguration(Application.class);

    /**
     * Uses a new class loader, because JCache looks up providers once per class loader.
     */
    @Test
    void simpleCacheIsUsedWithoutProvider() {
        this.runner.withClassLoader(new ClassLoader(getClass().getClassLoader()) {
        }).run((context) -> assertThat(context).hasSingleBean(ConcurrentMapCacheManager.class));
    }

    @Test
    void theApplicationsOwnProviderIsUsed(@TempDir Path directory) throws IOException {
        this.runner.withClassLoader(withProvider(Own.class.getName(), directory))
            .run((context) -> assertThat(context.getBean(JCacheCacheManager.class).getCacheManager()).isNotNull()
                .extracting(CacheManager::getURI)
                .isEqualTo(Own.ADDRESS));
    }

    @Test
    void brokenProviderDoesNotPreventStartup(@TempDir Path directory) throws IOException {
        this.runner.withClassLoader(withProvider("com.example.Missing", directory))
            .withPropertyValues("spring.cache.type=none")
            .run((context) -> assertThat(context).hasNotFailed());
    }

    private ClassLoader withProvider(String name, Path directory) throws IOException {
        URL services = Files.writeString(directory.resolve("services"), name).toUri().toURL();
        return new ClassLoader(getClass().getClassLoader()) {

            @Override
            public Enumeration<URL> getResources(String name) throws IOException {
                List<URL> all = Collections.list(super.getResources(name));
                if (name.equals("META-INF/services/" + CachingProvider.class.getName())) {
                    all.add(services);
                }
                return Collections.enumeration(all);
            }

        };
    }

    @Test
    void hazelcastProviderIsKeptWhenApplicationHasItsOwnInstance() {
        ClassLoader providers = new ClassLoader(getClass().getClassLoader()) {
        };
        HazelcastInstance instance = (HazelcastInstance) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[] { HazelcastInstance.class }, (proxy, method, arguments) -> null);
        this.runner.withClassLoader(providers)
            .withPropertyValues("spring.cache.type=none")
            .withBean(HazelcastInstance.class, () -> instance)
            .run((context) -> assertThat(Caching.getCachingProviders(providers)).hasSize(1));
    }

    /** A JCache provider supplied by the application. */
    @NullUnmarked
    public static final class Own implements CachingProvider {

        static final URI ADDRESS = URI.create("own:cache");

        @Override
        public CacheManager getCacheManager(URI uri, ClassLoader loader, Properties properties) {
            return (CacheManager) Proxy.newProxyInstance(getClass().getClassLoader(),
                    new Class<?>[] { CacheManager.class }, (proxy, method, arguments) -> switch (method.getName()) {
                        case "getCacheNames" -> List.of();
                        case "getURI" -> ADDRESS;
                        case "hashCode" -> System.identityHashCode(proxy);
                        default -> null;
                    });
        }

        @Override
        public CacheManager getCacheManager(URI uri, ClassLoader loader) {
            return getCacheManager(uri, loader, new Properties());
        }

        @Override
        public CacheManager getCacheManager() {
            return getCacheManager(null, null);
        }

        @Override
        public ClassLoader getDefaultClassLoader() {
            return getClass().getClassLoader();
        }

        @Override
        public URI getDefaultURI() {
            return ADDRESS;
        }

        @Override
        public Properties getDefaultProperties() {
            return new Properties();
        }

        @Override
        public void close() {
        }

        @Override
        public void close(ClassLoader loader) {
        }

        @Override
        public void close(URI uri, ClassLoader loader) {
        }

        @Override
        public boolean isSupported(OptionalFeature feature) {
            return false;
        }

    }

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Application {

    }

}
