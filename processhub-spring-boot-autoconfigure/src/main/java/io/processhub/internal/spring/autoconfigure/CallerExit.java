package io.processhub.internal.spring.autoconfigure;

import java.util.stream.Stream;

import com.hazelcast.core.Hazelcast;
import io.processhub.internal.spring.autoconfigure.properties.ProcessHubProperties;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Closes the application of a member that only calls once nothing but Hazelcast keeps the
 * JVM alive, so that a job exits as it would without ProcessHub. Hazelcast has no setting
 * that makes its threads daemons.
 */
final class CallerExit implements ApplicationListener<ApplicationReadyEvent> {

    private final ConfigurableApplicationContext context;

    CallerExit(ConfigurableApplicationContext context) {
        this.context = context;
    }

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        if (event.getApplicationContext() == this.context
                && this.context.getBean(ProcessHubProperties.class).cluster().callOnly()) {
            Threads.platform("processhub-exit").start(this::closeWhenDone);
        }
    }

    private void closeWhenDone() {
        try {
            for (Thread busy = applicationThread(); busy != null
                    && !this.context.isClosed(); busy = applicationThread()) {
                while (busy.isAlive() && !this.context.isClosed()) {
                    busy.join(1000);
                }
            }
            // The JVM must stay alive until the beans that outlast Hazelcast are closed
            // too.
            Thread.ofPlatform().name("processhub-close").daemon(false).start(this.context::close);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Looks twice, because one pass can miss both a thread that ends and the thread that
     * it has just started.
     */
    private static @Nullable Thread applicationThread() {
        return Stream.generate(Thread::getAllStackTraces)
            .limit(2)
            .flatMap((threads) -> threads.keySet().stream())
            .filter((thread) -> !thread.isDaemon() && !isHazelcasts(thread)
                    && !thread.getName().equals("DestroyJavaVM"))
            .findAny()
            .orElse(null);
    }

    private static boolean isHazelcasts(Thread thread) {
        return thread.getName().startsWith("hz.") || Hazelcast.getAllHazelcastInstances()
            .stream()
            .anyMatch((instance) -> thread.getName().startsWith(instance.getName() + "-"));
    }

}
