package io.processhub.internal.autoconfigure;

import java.io.IOException;
import java.io.InputStream;

import io.processhub.ChildRecord;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.Ticker;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.core.io.DefaultResourceLoader;

import static org.assertj.core.api.Assertions.assertThat;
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
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return TestApplications.run(
                    new SpringApplicationBuilder(new DefaultResourceLoader(loader),
                            loader.loadClass(Application.class.getName())),
                    this.applications.cluster.properties(TestCluster.LONG_LEASE, "processhub.children[0].id=a",
                            "processhub.children[0].type=ticker", "processhub.children[0].args.interval=1h"));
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

}
