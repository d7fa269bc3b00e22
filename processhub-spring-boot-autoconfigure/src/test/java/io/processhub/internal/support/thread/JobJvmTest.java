package io.processhub.internal.support.thread;

import java.io.IOException;
import java.util.concurrent.locks.LockSupport;

import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a job in a JVM whose heap is full when the job schedules its next run. */
@Tag("cluster")
@Tag("extended")
class JobJvmTest {

    @Test
    void jobContinuesAfterTheHeapWasFull() throws IOException {
        // As in production, the verifier loads the exception classes of the handlers.
        try (TestJvm jvm = TestJvm.of(FullHeap.class)
            .options("-Xms16m", "-Xmx16m", "-XX:+BytecodeVerificationRemote")
            .start()) {
            jvm.awaitLog("The job has continued");
        }
    }

    static final class FullHeap {

        private static volatile Object[] ballast;

        private static volatile Thread filler;

        private static volatile boolean continued;

        private static int runs;

        public static void main(String[] args) {
            // Resolve what the wait needs while memory is available.
            isWaiting(Thread.currentThread());
            LockSupport.parkNanos(1);
            Job.every(Job.TICK, "fill the heap", FullHeap::run).start(new Scheduler("test"));
            while (!continued) {
                if (filler != null && isWaiting(filler)) {
                    ballast = null;
                }
                LockSupport.parkNanos(10_000_000);
            }
            // The job may have continued before this thread saw it wait.
            ballast = null;
            System.out.println("The job has continued");
        }

        private static boolean isWaiting(Thread thread) {
            return thread.getState() == Thread.State.TIMED_WAITING;
        }

        private static void run() {
            continued = filler != null;
            if (++runs == 2) {
                int size = 65_536;
                while (size > 0) {
                    try {
                        Object[] block = new Object[size];
                        block[0] = ballast;
                        ballast = block;
                    }
                    catch (OutOfMemoryError ex) {
                        size /= 16;
                    }
                }
                filler = Thread.currentThread();
            }
        }

    }

}
