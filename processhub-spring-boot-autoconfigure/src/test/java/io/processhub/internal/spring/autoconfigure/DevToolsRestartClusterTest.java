package io.processhub.internal.spring.autoconfigure;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

import io.processhub.CallOptions;
import io.processhub.ChildRecord;
import io.processhub.HubEntity;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;
import io.processhub.support.Ticker;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.module.SimpleModule;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.io.DefaultResourceLoader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Simulates DevTools, which restarts an application in the same JVM with a new class
 * loader for the application's classes.
 */
@Tag("configuration")
@Tag("supervision")
@Tag("variation")
class DevToolsRestartClusterTest {

    @AutoClose
    private final TestApplications applications = new TestApplications();

    private ConfigurableApplicationContext startBy(ClassLoader loader) throws ClassNotFoundException {
        return startBy(loader, Application.class);
    }

    private ConfigurableApplicationContext startBy(ClassLoader loader, Class<?> application, String... properties)
            throws ClassNotFoundException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return TestApplications.run(
                    new SpringApplicationBuilder(new DefaultResourceLoader(loader),
                            loader.loadClass(application.getName())),
                    TestCluster.merge(List
                        .of(this.applications.cluster.properties(TestCluster.LONG_LEASE, "processhub.children[0].id=a",
                                "processhub.children[0].type=ticker", "processhub.children[0].args.interval=1h")),
                            properties));
        }
        finally {
            thread.setContextClassLoader(before);
        }
    }

    @Test
    void childrenUseReloadedClassesEvenNextToMemberWithOldClasses() throws ClassNotFoundException {
        ClassLoader old = null;
        for (int i = 0; i < 3; i++) {
            ClassLoader loader = new RestartLoader();
            try (ConfigurableApplicationContext context = startBy(loader)) {
                ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
                await().until(() -> hub.find("a").flatMap(ChildRecord::active).isPresent());
                Object child = context.getBean(loader.loadClass(Ticker.class.getName()));
                assertThat(child.getClass().getClassLoader()).isSameAs(loader).isNotSameAs(old);
            }
            if (i == 1) {
                this.applications.start(Application.class);
            }
            old = loader;
        }
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void classLoadersDoNotAccumulate(boolean withModule) throws IOException {
        // Spring's caches use soft references, which this option clears at once.
        try (TestJvm jvm = TestJvm.of(DevToolsRestartClusterTest.class)
            .options("-XX:SoftRefLRUPolicyMSPerMB=0")
            .start("test.module=" + withModule)) {
            assertThat(jvm.exitCode()).as(jvm::ending).isZero();
        }
    }

    /** Restart an application five times, and fail if its class loaders remain. */
    public static void main(String[] args) throws ClassNotFoundException {
        DevToolsRestartClusterTest test = new DevToolsRestartClusterTest();
        List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            loaders.add(test.restart(args[0].substring("--".length())));
        }
        // Other libraries retain the first and the last one.
        await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            System.gc();
            assertThat(loaders.subList(1, 5)).map((loader) -> loader.refersTo(null)).as("collected").containsOnly(true);
        });
    }

    private WeakReference<ClassLoader> restart(String property) throws ClassNotFoundException {
        ClassLoader loader = new RestartLoader();
        try (ConfigurableApplicationContext context = startBy(loader, Shop.class, property,
                "spring.datasource.url=" + H2Databases.url(), "processhub.durability.store=jdbc")) {
            assertThat(context.getBean("orders", IntSupplier.class).getAsInt()).isEqualTo(2);
        }
        return new WeakReference<>(loader);
    }

    /**
     * Defines the application's classes itself and delegates all others to its parent.
     */
    private static final class RestartLoader extends ClassLoader {

        RestartLoader() {
            super(DevToolsRestartClusterTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            synchronized (getClassLoadingLock(name)) {
                boolean own = name.startsWith(DevToolsRestartClusterTest.class.getName())
                        || name.startsWith(Ticker.class.getName());
                Class<?> loaded = findLoadedClass(name);
                return (loaded != null) ? loaded : own ? define(name) : super.loadClass(name, resolve);
            }
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] bytes = (in != null) ? in.readAllBytes() : new byte[0];
                return defineClass(name, bytes, 0, bytes.length);
            }
            catch (IOException ex) {
                throw new ClassNotFoundException(name, ex);
            }
        }

    }

    @PlainApplication
    @Import(Ticker.class)
    public static class Application {

    }

    /** Passes its own classes as states, arguments, replies, messages and exceptions. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({ Ticker.class, CartEntity.class })
    public static class Shop {

        @Bean
        @ConditionalOnBooleanProperty("test.module")
        @Qualifier("processhub")
        JacksonModule module() {
            return new SimpleModule();
        }

        @Bean
        IntSupplier orders(ProcessHubTemplate hub) {
            return () -> {
                List<Item> items = List.of(new Item("tea", Unit.BOX));
                Cart cart = hub.entity(Cart.class, "1");
                hub.entity(Cart.class, "1", CallOptions.idempotent("key")).add(items);
                hub.send(Cart.class, "1", (receiver) -> receiver.add(items));
                await().until(() -> cart.content().items().size() == 2);
                assertThatThrownBy(hub.entity(Cart.class, "1")::order).isInstanceOf(SoldOut.class);
                return cart.add(List.of()).size();
            };
        }

    }

    public enum Unit {

        BOX

    }

    public record Item(String name, Unit unit) {
    }

    public record Content<T>(List<T> items) {
    }

    @SuppressWarnings("serial")
    public static class SoldOut extends Exception {

        private final Unit unit;

        public SoldOut(Unit unit) {
            this.unit = unit;
        }

        public Unit getUnit() {
            return this.unit;
        }

    }

    public interface Cart {

        List<Item> add(List<Item> items);

        Content<Item> content();

        void order() throws SoldOut;

    }

    @HubEntity("cart")
    public static class CartEntity implements Cart {

        private final State<Content<Item>> state;

        public CartEntity(State<Content<Item>> state) {
            this.state = state;
        }

        @Override
        public List<Item> add(List<Item> items) {
            this.state.set(new Content<>(Stream.concat(content().items().stream(), items.stream()).toList()));
            return content().items();
        }

        @Override
        public Content<Item> content() {
            return this.state.orElse(new Content<>(List.of()));
        }

        @Override
        public void order() throws SoldOut {
            throw new SoldOut(Unit.BOX);
        }

    }

}
