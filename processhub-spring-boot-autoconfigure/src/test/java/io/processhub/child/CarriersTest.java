package io.processhub.child;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.processhub.autoconfigure.TestJvm;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** In a JVM of its own, where nothing else happens that could wake the scheduler. */
class CarriersTest {

    @Test
    void threadsGoOnThatWaitedBeforeACarrierWasLent(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        Process jvm = TestJvm.start(Jam.class, List.of("-Djdk.virtualThreadScheduler.parallelism=1"), List.of(), log,
                List.of());
        try {
            assertThat(jvm.waitFor(Duration.ofMinutes(1))).isTrue();
            assertThat(log).content().contains("all went on: true");
        }
        finally {
            jvm.destroyForcibly();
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
