package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

@Tag("cluster")
@ExtendWith(OutputCaptureExtension.class)
class MinMembersBarrierTest {

    private static final Duration LONG = Duration.ofSeconds(60);

    private final AtomicInteger members = new AtomicInteger(1);

    private final AtomicInteger notifications = new AtomicInteger();

    @Test
    void doesNotWaitWhenOneMemberIsEnough(CapturedOutput output) {
        MinMembersBarrier gathering = barrier(1, LONG);
        gathering.start();
        assertThat(gathering.isRunning()).isTrue();
        assertThat(output).doesNotContain("members before starting children");
        assertThat(this.notifications).hasValue(0);
        gathering.stop();
        assertThat(gathering.isRunning()).isFalse();
    }

    @Test
    void waitsUntilEnoughMembersHaveJoined(CapturedOutput output) {
        Thread starting = Thread.ofVirtual().start(barrier(3, LONG)::start);
        await().atMost(LONG)
            .until(() -> output.getOut().contains("Waiting for 3 members before starting children (1 connected"));
        this.members.set(2);
        await().atMost(LONG)
            .untilAsserted(() -> assertThat(this.notifications).as("liveness notifications").hasValue(1));
        assertThat(starting.isAlive()).isTrue();
        this.members.set(3);
        await().atMost(LONG).until(() -> !starting.isAlive());
        assertThat(output).doesNotContain("without the others");
    }

    @Test
    void stopsWaitingAfterTimeout(CapturedOutput output) {
        barrier(2, Duration.ofMillis(50)).start();
        assertThat(output)
            .contains("Only 1 of 2 members are connected after PT0.05S. Starting children without the others");
    }

    @Test
    void interruptAbortsStartup() {
        Thread.currentThread().interrupt();
        assertThatIllegalStateException().isThrownBy(barrier(2, LONG)::start);
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void startsBeforeHub() {
        assertThat(barrier(1, LONG).getPhase()).isLessThan(HubLifecycle.PHASE);
    }

    private MinMembersBarrier barrier(int enough, Duration longest) {
        return new MinMembersBarrier(this.members::get, enough, longest, this.notifications::incrementAndGet, (_) -> {
        });
    }

}
