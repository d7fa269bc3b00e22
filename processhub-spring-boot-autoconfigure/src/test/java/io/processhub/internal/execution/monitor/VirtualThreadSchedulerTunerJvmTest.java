package io.processhub.internal.execution.monitor;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs each scenario in a separate JVM, where no other activity can wake the scheduler.
 */
@Tag("supervision")
@Tag("long")
class VirtualThreadSchedulerTunerJvmTest {

    @Test
    void queuedThreadsRunAfterCarrierIsAdded() throws IOException {
        assertPrints(start(BlockedCarrier.class), "all resumed: true");
    }

    @Test
    void noCarrierIsAddedForPauseSeenByOneCheck() throws IOException {
        assertPrints(start(BriefPause.class), "carriers after each check: [1, 1, 2]");
    }

    @Test
    void theSchedulerGrowsOnlyAsFarAsAllowed() throws IOException {
        try (TestJvm limited = start(Saturated.class, "-Djdk.virtualThreadScheduler.maxPoolSize=3");
                TestJvm disabled = start(Saturated.class, "-Dadd-carriers=false")) {
            assertPrints(limited, "parallelism: 3.");
            assertPrints(disabled, "parallelism: 1.");
        }
    }

    /** Start a JVM with one carrier thread. */
    private static TestJvm start(Class<?> main, String... options) throws IOException {
        return TestJvm.of(main).options("-Djdk.virtualThreadScheduler.parallelism=1").options(options).start();
    }

    private static void assertPrints(TestJvm jvm, String text) {
        try (jvm) {
            jvm.exitCode();
            assertThat(jvm.log()).contains(text);
        }
    }

    /** No virtual thread makes progress until the first check, as in a GC pause. */
    static final class BriefPause {

        public static void main(String[] args) throws InterruptedException {
            VirtualThreadSchedulerTuner tuner = VirtualThreadSchedulerTuner.INSTANCE;
            ((Job) ReflectionTestUtils.getField(tuner, "job")).cancel();
            CountDownLatch paused = new CountDownLatch(1);
            CompletableFuture<List<Integer>> carriers = new CompletableFuture<>();
            Thread.startVirtualThread(() -> {
                paused.countDown();
                while (!carriers.isDone()) {
                    Thread.onSpinWait();
                }
            });
            paused.await();
            // The first check starts the probe that the others miss.
            carriers.complete(IntStream.range(0, 3).mapToObj((_) -> {
                ReflectionTestUtils.invokeMethod(tuner, "check");
                return ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class).getParallelism();
            }).toList());
            System.out.println("carriers after each check: " + carriers.join());
        }

    }

    /** A hub in a JVM whose virtual threads never yield. */
    static final class Saturated {

        public static void main(String[] args) {
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ProcessHubAutoConfiguration.class))
                .withPropertyValues(new TestCluster().properties("processhub.cluster.join.mode=single",
                        "processhub.virtual-threads.add-carriers=" + System.getProperty("add-carriers", "true")))
                .run((_) -> {
                    CountDownLatch checks = new CountDownLatch(10);
                    for (int i = 0; i < 10; i++) {
                        Thread.startVirtualThread(() -> {
                            while (checks.getCount() > 0) {
                                Thread.onSpinWait();
                            }
                        });
                    }
                    Job.every(Job.TICK, "count", checks::countDown).start(Scheduler.WATCHDOG);
                    checks.await();
                    System.out.println("parallelism: "
                            + ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class).getParallelism()
                            + ".");
                });
        }

    }

    /** The only carrier is busy, and threads are waiting in all scheduler queues. */
    static final class BlockedCarrier {

        private static final int WAITING = 200;

        public static void main(String[] args) throws InterruptedException {
            CountDownLatch computing = new CountDownLatch(1);
            CountDownLatch waiting = new CountDownLatch(WAITING);
            Thread.startVirtualThread(() -> {
                computing.countDown();
                while (waiting.getCount() > 0) {
                    Thread.onSpinWait();
                }
            });
            computing.await();
            for (int i = 0; i < WAITING; i++) {
                Thread.ofPlatform().start(() -> Thread.startVirtualThread(waiting::countDown)).join();
            }
            VirtualThreadSchedulerTuner.INSTANCE.add("hub", true);
            System.out.println("all resumed: " + waiting.await(20, TimeUnit.SECONDS));
        }

    }

}
