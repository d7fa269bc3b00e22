package io.processhub.internal.monitor;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs each scenario in a separate JVM, where no other activity can wake the scheduler.
 */
@Tag("extended")
class VirtualThreadSchedulerTunerJvmTest {

    @Test
    void queuedThreadsRunAfterCarrierIsAdded(@TempDir Path directory) throws Exception {
        assertThat(run(BlockedCarrier.class, directory)).content().contains("all resumed: true");
    }

    @Test
    void noCarrierIsAddedForPauseSeenByOneCheck(@TempDir Path directory) throws Exception {
        assertThat(run(BriefPause.class, directory)).content().contains("carriers after one check: 1");
    }

    @ParameterizedTest
    @CsvSource({ "-Djdk.virtualThreadScheduler.maxPoolSize=3, 3", "-Dadd-carriers=false, 1" })
    void theSchedulerGrowsOnlyAsFarAsAllowed(String option, int carriers, @TempDir Path directory) throws Exception {
        assertThat(run(Saturated.class, directory, option)).content().contains("parallelism: " + carriers + ".");
    }

    /** Run the class in a JVM with one carrier thread, and return its log file. */
    private static Path run(Class<?> main, Path directory, String... options) throws Exception {
        Path log = directory.resolve("log");
        Process jvm = TestJvm.start(main,
                Stream.concat(Stream.of("-Djdk.virtualThreadScheduler.parallelism=1"), Stream.of(options)).toList(),
                List.of(), log, List.of());
        try {
            assertThat(jvm.waitFor(Duration.ofMinutes(1))).isTrue();
            return log;
        }
        finally {
            jvm.destroyForcibly();
        }
    }

    /** No virtual thread makes progress until the first check, as in a GC pause. */
    static final class BriefPause {

        public static void main(String[] args) throws InterruptedException {
            CountDownLatch paused = new CountDownLatch(1);
            CompletableFuture<Integer> carriers = new CompletableFuture<>();
            Thread.startVirtualThread(() -> {
                paused.countDown();
                while (!carriers.isDone()) {
                    Thread.onSpinWait();
                }
            });
            paused.await();
            VirtualThreadSchedulerTuner.INSTANCE.add(() -> carriers
                .complete(ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class).getParallelism()));
            System.out.println("carriers after one check: " + carriers.join());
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
                    VirtualThreadSchedulerTuner.INSTANCE.add(checks::countDown);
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
            VirtualThreadSchedulerTuner.INSTANCE.add(() -> {
            });
            System.out.println("all resumed: " + waiting.await(20, TimeUnit.SECONDS));
        }

    }

}
