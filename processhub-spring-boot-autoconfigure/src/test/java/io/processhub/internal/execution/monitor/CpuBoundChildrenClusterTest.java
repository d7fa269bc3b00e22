package io.processhub.internal.execution.monitor;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.PlainApplication;
import io.processhub.actuate.HubHealthAutoConfiguration;
import io.processhub.support.Children;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Import;

import static io.processhub.support.TestApplications.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests two members in one JVM that run more CPU-bound children than there are
 * processors.
 */
@Tag("supervision")
@Tag("calls")
@Tag("actuator")
@Tag("extended")
class CpuBoundChildrenClusterTest {

    private static final CountDownLatch INITIALIZED = new CountDownLatch(1);

    @AutoClose
    private static ClusterTestKit cluster;

    @BeforeAll
    static void startCpuBoundChildren() {
        cluster = TestApplications.kit(Application.class).start(2);
        Children.start(cluster.hub(), "hog", Hog.class, Runtime.getRuntime().availableProcessors() + 2);
        cluster.awaitAllRunning();
    }

    @Test
    void otherChildrenStartRespondAndMove() {
        Stream.of("a", "b", "c").forEach((id) -> Children.start(cluster.hub(), ChildSpec.of(id, Listener.class)));
        assertThat(cluster.hub().ask("a", "virtual?", Boolean.class)).succeedsWithin(LONG).isEqualTo(true);
        TestMember before = cluster.awaitRunning("a");
        TestMember after = cluster.members().stream().filter((member) -> member != before).findFirst().orElseThrow();
        assertThat(cluster.hub().move("a", after.hub().localMember().id())).succeedsWithin(LONG);
        assertThat(cluster.hub().ask("a", "virtual?", Boolean.class)).succeedsWithin(LONG).isEqualTo(true);
    }

    @Test
    void childrenOfKilledMemberAreTakenOver() {
        TestMember third = cluster.join();
        List<ChildSpec> specs = Children.start(cluster.hub(), "orphan", Listener.class, 60);
        String orphan = specs.stream()
            .map((spec) -> spec.key().value())
            .filter((id) -> cluster.awaitRunning(id) == third)
            .findFirst()
            .orElseThrow();
        cluster.kill(third);
        cluster.awaitRunningElsewhere(orphan, third);
        assertThat(cluster.hub().ask(orphan, "virtual?", Boolean.class)).succeedsWithin(LONG).isEqualTo(true);
    }

    /** Waiting for class initialization pins the carrier thread without using the CPU. */
    @Test
    void childrenWaitingForClassInitializationDoNotStarveOthers() {
        try {
            Children.start(cluster.hub(), "early", BlockedOnClassInit.class,
                    Runtime.getRuntime().availableProcessors() + 2);
            cluster.hub().start(ChildSpec.of("other", Listener.class)).join().orThrow();
            assertThat(cluster.hub().ask("other", "virtual?", Boolean.class)).succeedsWithin(LONG).isEqualTo(true);
        }
        finally {
            INITIALIZED.countDown();
        }
    }

    @Test
    void callTimeoutsStillFire() {
        cluster.hub().start(ChildSpec.of("deaf", Listener.class)).join().orThrow();
        assertThat(cluster.hub().ask("deaf", "wait", Boolean.class, Duration.ofSeconds(1))).failsWithin(LONG)
            .withThrowableOfType(ExecutionException.class);
    }

    @Test
    void cpuBoundChildrenAreReportedWithStacks() {
        await().untilAsserted(() -> assertThat(cluster.members())
            .anySatisfy((member) -> assertThat(TestApplications.health(member.context()).getDetails().get("computing"))
                .asString()
                .contains("count=", "children=[hog", Hog.class.getName())));
    }

    @Test
    void computingTypeRunsOnPlatformThreads() {
        cluster.hub().start(ChildSpec.of("planner", RoutePlanner.class)).join().orThrow();
        assertThat(cluster.hub().ask("planner", "virtual?", Boolean.class)).succeedsWithin(LONG).isEqualTo(false);
    }

    @HubProcess("hog")
    static class Hog implements ChildProcess<Void> {

        @SuppressWarnings("unused")
        private volatile long sink;

        @Override
        public void run(ChildContext<Void> child) {
            long x = 1;
            while (child.isActive()) {
                for (int i = 0; i < 50_000_000; i++) {
                    x = x * 31 + i;
                }
                this.sink = x;
            }
        }

    }

    @HubProcess("early")
    static class BlockedOnClassInit implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            while (child.isActive() && SlowClass.isInitialized()) {
                child.sleep(Duration.ofHours(1));
            }
        }

    }

    /** A class whose static initializer blocks until the test releases it. */
    private static final class SlowClass {

        private static final boolean RELEASED = awaitRelease();

        private SlowClass() {
        }

        private static boolean awaitRelease() {
            try {
                return INITIALIZED.await(1, TimeUnit.MINUTES);
            }
            catch (InterruptedException ex) {
                Thread.currentThread().interrupt();
                return false;
            }
        }

        static boolean isInitialized() {
            return RELEASED;
        }

    }

    @HubProcess("listener")
    static class Listener implements ChildProcess<Void>, MessageReceiver<String> {

        private volatile boolean virtual;

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            this.virtual = Thread.currentThread().isVirtual();
            while (child.isActive()) {
                child.sleep(Duration.ofHours(1));
            }
        }

        @Override
        public Object receive(String message) throws Exception {
            if (message.equals("wait")) {
                Thread.sleep(Duration.ofHours(1));
            }
            return this.virtual || Thread.currentThread().isVirtual();
        }

    }

    @HubProcess(value = "route-planner", computes = true)
    static class RoutePlanner extends Listener {

    }

    @PlainApplication
    @ImportAutoConfiguration(HubHealthAutoConfiguration.class)
    @Import({ Hog.class, BlockedOnClassInit.class, Listener.class, RoutePlanner.class })
    static class Application {

    }

}
