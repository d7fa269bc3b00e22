package io.processhub.internal.type;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Test;

import org.springframework.boot.ApplicationRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests when an application generates the proxy classes of its child types. */
class ChildProxyClusterTest {

    private static final AtomicBoolean RUNNER_RETURNED = new AtomicBoolean();

    @Test
    void proxyClassIsGeneratedAfterTheRunners() {
        try (TestApplications applications = new TestApplications()) {
            ApplicationContext context = applications
                .start(List.of(TestApplications.Plain.class, Setup.class, Advised.class));

            assertThat(Advised.INITIALIZED_AFTER_RUNNER).isTrue();
            assertThat(context.getType(context.getBeanNamesForType(Advised.class)[0])).hasSuperclass(Advised.class);
        }
    }

    @EnableTransactionManagement(proxyTargetClass = true)
    static class Setup {

        @Bean
        ApplicationRunner runner() {
            return (_) -> RUNNER_RETURNED.set(true);
        }

    }

    @HubProcess("advised")
    static class Advised implements ChildProcess<Void> {

        static final boolean INITIALIZED_AFTER_RUNNER = RUNNER_RETURNED.get();

        @Override
        @Transactional
        public void run(ChildContext<Void> context) {
        }

    }

}
