package io.processhub.test;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.SpringApplication.AbandonedRunException;
import org.springframework.boot.logging.LogFile;
import org.springframework.boot.logging.LoggingInitializationContext;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.logging.logback.LogbackLoggingSystem;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests clusters that start at the same time, as under JUnit's parallel execution. */
@Tag("test-kits")
class ParallelKitsClusterTest {

    private static final AtomicInteger INITIALIZATIONS = new AtomicInteger();

    private static final CompletableFuture<Boolean> LOGGING_READY = new CompletableFuture<>();

    private static final AtomicInteger REFRESHES = new AtomicInteger();

    @Test
    void membersInitializeLoggingInTurnAndCreateTheirBeansConcurrently() {
        FutureTask<?> first = new FutureTask<>(ParallelKitsClusterTest::start);
        FutureTask<?> second = new FutureTask<>(ParallelKitsClusterTest::start);
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, SlowLogging.class.getName());
        try {
            Thread.ofPlatform().start(first);
            await().until(() -> INITIALIZATIONS.get() == 1);
            Thread waiting = Thread.ofPlatform().start(second);
            await().until(() -> waiting.getState() == Thread.State.WAITING);
            assertThat(INITIALIZATIONS).hasValue(1);
        }
        finally {
            System.clearProperty(LoggingSystem.SYSTEM_PROPERTY);
            LOGGING_READY.complete(true);
        }
        assertThatThrownBy(first::get).hasCauseInstanceOf(AbandonedRunException.class);
        assertThatThrownBy(second::get).hasCauseInstanceOf(AbandonedRunException.class);
    }

    @Test
    void invalidEnvironmentDoesNotBlockAStartOnAnotherThread() {
        Runnable start = () -> assertThatThrownBy(() -> ClusterTestKit.of(Rendezvous.class)
            .properties("spring.config.import=classpath:missing.yml")
            .start(1)).hasMessageContaining("missing.yml");
        Race.run(start, start);
    }

    private static ClusterTestKit start() {
        return ClusterTestKit.of(Rendezvous.class).properties("spring.main.web-application-type=none").start(1);
    }

    static class SlowLogging extends LogbackLoggingSystem {

        SlowLogging(ClassLoader loader) {
            super(loader);
        }

        @Override
        public void initialize(LoggingInitializationContext context, @Nullable String location,
                @Nullable LogFile file) {
            INITIALIZATIONS.incrementAndGet();
            LOGGING_READY.join();
            super.initialize(context, location, file);
        }

    }

    /** Waits for the other application, and then ends the startup. */
    static class Rendezvous {

        @Bean
        static BeanFactoryPostProcessor awaitOther() {
            return (_) -> {
                REFRESHES.incrementAndGet();
                await().until(() -> REFRESHES.get() == 2);
                throw new AbandonedRunException();
            };
        }

    }

}
