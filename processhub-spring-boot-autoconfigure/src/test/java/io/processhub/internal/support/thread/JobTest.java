package io.processhub.internal.support.thread;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.internal.support.time.Time;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("cluster")
@ExtendWith(OutputCaptureExtension.class)
class JobTest {

    @AutoClose
    private final Scheduler scheduler = new Scheduler("test");

    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void failingTaskIsLoggedAndKeepsRunning(CapturedOutput output) {
        Job.every(Job.TICK, "fire alarms", () -> {
            throw new AssertionError("run " + this.runs.incrementAndGet());
        }).start(this.scheduler);

        await().until(() -> this.runs.get() > 1);
        assertThat(output).contains("ERROR", "Failed to fire alarms", "run 1");
    }

    @Test
    void jobWithoutWorkSleepsAndMissesNoWakeUpDuringARun() {
        Semaphore ends = new Semaphore(1);
        Job job = Job.onDemand(Duration.ofMillis(1), "work", () -> {
            this.runs.incrementAndGet();
            ends.acquire();
            return false;
        }).blocking().start(this.scheduler);
        skip(Duration.ofHours(1));
        await().until(() -> this.runs.get() == 1);
        skip(Duration.ofHours(1));
        assertThat(this.runs).hasValue(1);

        job.wake();
        await().until(() -> this.runs.get() == 2);
        job.wake();
        skip(Duration.ofHours(1));
        assertThat(this.runs).as("runs do not overlap").hasValue(2);
        ends.release(2);

        await().until(() -> this.runs.get() == 3);
    }

    @Test
    void canceledJobDoesNotKeepTheThreadAlive() {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        Job job = Job.every(Duration.ofHours(1), "work", this.runs::incrementAndGet)
            .start(this.scheduler, Duration.ofHours(1));
        this.scheduler.after(Duration.ZERO, () -> thread.complete(Thread.currentThread()));

        job.cancel();

        await().until(() -> !thread.join().isAlive());
    }

    /** Advance the time, and wait until the scheduler has begun what was due. */
    private void skip(Duration time) {
        CompletableFuture<Boolean> reached = new CompletableFuture<>();
        this.scheduler.after(time, () -> reached.complete(true));
        Time.advance(time);
        reached.join();
    }

}
