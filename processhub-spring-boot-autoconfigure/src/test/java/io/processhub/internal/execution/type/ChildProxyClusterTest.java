package io.processhub.internal.execution.type;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;

/** Generating a proxy class runs the static initializer of the child's class. */
@Tag("supervision")
class ChildProxyClusterTest {

    private static final AtomicBoolean STARTED = new AtomicBoolean();

    @Test
    void startupDoesNotInitializeAnAdvisedClass() {
        try (TestApplications applications = new TestApplications()) {
            applications.start(List.of(TestApplications.Plain.class, Setup.class, Advised.class));
            STARTED.set(true);

            assertThat(Advised.INITIALIZED_AFTER_STARTUP).isTrue();
        }
    }

    @EnableTransactionManagement(proxyTargetClass = true)
    static class Setup {

    }

    @HubProcess("advised")
    static class Advised implements ChildProcess<Void> {

        static final boolean INITIALIZED_AFTER_STARTUP = STARTED.get();

        @Override
        @Transactional(propagation = Propagation.SUPPORTS)
        public void run(ChildContext<Void> context) {
        }

    }

}
