package io.processhub.internal.storage.store;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("state")
@Tag("actuator")
class WriteMonitorTest {

    private final AtomicLong seconds = new AtomicLong();

    private final WriteMonitor monitor = new WriteMonitor(() -> TimeUnit.SECONDS.toNanos(this.seconds.get()));

    @Test
    void slowWriteIsReportedWhileItRunsAndForSomeTimeAfterward() {
        this.monitor.run(() -> {
            this.seconds.addAndGet(2);
            assertThat(this.monitor.status().problem()).isEqualTo("A write has not completed for 2 s.");
        });
        this.seconds.addAndGet(30);
        assertThat(this.monitor.status().problem()).isEqualTo("A write 30 s ago took 2000 ms.");
        this.seconds.incrementAndGet();
        assertThat(this.monitor.status().problem()).isNull();
        assertThat(this.monitor.status().pending()).isZero();
    }

}
