package io.processhub.child;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.processhub.autoconfigure.TestJvm;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** In a JVM of its own, where nothing else happens that could wake the scheduler. */
class CarriersTest {

    @Test
    void threadsGoOnThatWaitedBeforeACarrierWasLent(@TempDir Path directory) throws Exception {
        assertThat(run(Jam.class, directory)).content().contains("all went on: true");
    }

    @Test
    void noCarrierIsLentForAPauseThatOneLookSees(@TempDir Path directory) throws Exception {
        assertThat(run(Hiccup.class, directory)).content().contains("carriers after one look: 1");
    }

    /** With one carrier; answers its log. */
    private static Path run(Class<?> main, Path directory) throws Exception {
        Path log = directory.resolve("log");
        Process jvm = TestJvm.start(main, List.of("-Djdk.virtualThreadScheduler.parallelism=1"), List.of(), log,
                List.of());
        try {
            assertThat(jvm.waitFor(Duration.ofMinutes(1))).isTrue();
            return log;
        }
        finally {
            jvm.destroyForcibly();
        }
    }

    /** No virtual thread goes on until the first look, as in a collection of garbage. */
    static final class Hiccup {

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
            Carriers.OF_JVM.add(() -> carriers
                .complete(ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class).getParallelism()));
            System.out.println("carriers after one look: " + carriers.join());
        }

    }

    /** The only carrier is taken, and threads wait in all queues of the scheduler. */
    static final class Jam {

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
            Carriers.OF_JVM.add(() -> {
            });
            System.out.println("all went on: " + waiting.await(20, TimeUnit.SECONDS));
        }

    }

}
