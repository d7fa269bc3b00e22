package io.processhub.internal.execution.child;

import java.util.List;
import java.util.concurrent.CountDownLatch;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.SpringApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests children that call {@code System.exit}, although the JVM's shutdown waits for
 * children to end.
 */
@Tag("supervision")
@Tag("long")
class SystemExitJvmTest {

    @Test
    void shutdownDoesNotWaitForChildThatCalledExit() throws Exception {
        try (TestJvm jvm = TestJvm.of(Application.class)
            .start(new TestCluster().properties("spring.main.web-application-type=none",
                    "processhub.cluster.join.mode=single"))) {
            assertThat(jvm.exitCode()).isEqualTo(3);
            assertThat(jvm.log()).contains("Hub default: Leaving after")
                .doesNotContain("before all children were handed over", "after it was asked to stop");
        }
    }

    interface Fatal {

        void end();

    }

    @HubProcess("fatal")
    static class FatalChild implements ChildProcess<Boolean>, Fatal {

        private static final CountDownLatch called = new CountDownLatch(1);

        private final ApplicationContext application;

        FatalChild(ApplicationContext application) {
            this.application = application;
        }

        /**
         * One child exits from this method. The other closes the application and exits
         * from a call.
         */
        @Override
        public void run(ChildContext<Boolean> child) throws InterruptedException {
            if (child.args()) {
                called.await();
                System.exit(3);
            }
            new CountDownLatch(1).await();
        }

        @Override
        public void end() {
            called.countDown();
            System.exit(SpringApplication.exit(this.application, () -> 3));
        }

    }

    @Configuration(proxyBeanMethods = false)
    @PlainApplication
    @Import(FatalChild.class)
    static class Application {

        static void main(String[] args) {
            ProcessHubTemplate hub = SpringApplication.run(Application.class, args).getBean(ProcessHubTemplate.class);
            hub.startAll(List.of(ChildSpec.of("a", FatalChild.class, true), ChildSpec.of("b", FatalChild.class, false)))
                .join()
                .orThrow();
            hub.client(Fatal.class, "b").end();
        }

    }

}
