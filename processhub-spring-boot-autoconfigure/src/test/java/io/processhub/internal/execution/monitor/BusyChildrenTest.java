package io.processhub.internal.execution.monitor;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.internal.core.status.BusyChild;
import io.processhub.internal.support.time.Time;
import io.processhub.support.FrozenTime;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("actuator")
@Tag("calls")
class BusyChildrenTest {

    private static final MemberId SELF = new MemberId("127.0.0.1:5701#1");

    @AutoClose
    @SuppressWarnings("UnusedVariable")
    private final FrozenTime time = new FrozenTime();

    private final BusyChildren busy = new BusyChildren();

    private final Mailbox child = new Mailbox(ChildKey.of("a"), 7);

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            Time.advance(Duration.ofSeconds(1));
            this.busy.advance();
        }
    }

    private List<BusyChild> listed() {
        return this.busy.busiest(SELF);
    }

    @Test
    void overlappingWorkCountsItsTimeOnce() {
        this.busy.measure(this.child, () -> this.busy.measure(this.child, () -> pass(5)));
        pass(15);
        assertThat(listed()).containsExactly(new BusyChild(this.child.key(), SELF, 0.1, 0.25, 7));
    }

    @Test
    void workThatHasNotEndedIsCounted() {
        this.busy.measure(this.child, () -> {
            pass(200);
            assertThat(listed()).containsExactly(new BusyChild(this.child.key(), SELF, 0, 1, 7));
        });
    }

    @Test
    void idleChildIsRemovedWithinAMinute() {
        this.busy.measure(this.child, () -> pass(1));
        pass(58);
        assertThat(listed()).hasSize(1);
        pass(1);
        assertThat(listed()).isEmpty();
    }

    @Test
    void childThatHasJustArrivedShowsItsSteadyRate() {
        pass(55);
        for (int second = 1; second <= 100; second++) {
            call(this.child, 44);
            this.busy.measure(this.child, () -> pass(1));
            if (second >= 5) {
                assertThat(listed()).as("after %d s", second)
                    .containsExactly(new BusyChild(this.child.key(), SELF, 45, 1, 7));
            }
        }
    }

    @Test
    void firstCallIsNotExtrapolated() {
        pass(55);
        this.busy.measure(this.child, () -> Time.advance(Duration.ofMillis(10)));
        assertThat(listed()).containsExactly(new BusyChild(this.child.key(), SELF, 0.2, 0.002, 7));
    }

    @Test
    void theFirstTenOfEachRankingAreListedOnce() {
        for (int i = 1; i <= 50; i++) {
            Mailbox mailbox = new Mailbox(ChildKey.of("c" + i), i);
            Duration work = Duration.ofMillis(i);
            call(mailbox, (i == 50) ? 100 : 50 - i);
            this.busy.measure(mailbox, () -> Time.advance(work));
        }
        assertThat(listed()).extracting(BusyChild::queued)
            .containsExactlyInAnyOrder(1, 2, 3, 4, 5, 6, 7, 8, 9, 41, 42, 43, 44, 45, 46, 47, 48, 49, 50);
    }

    private void call(Mailbox mailbox, int times) {
        IntStream.range(0, times).forEach((_) -> this.busy.measure(mailbox, () -> {
        }));
    }

    private record Mailbox(ChildKey key, int queued) implements BusyChildren.Mailbox {
    }

}
