package io.processhub.internal.support.background;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.internal.support.background.AdmissionPolicy.Pressure;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("messages")
@Tag("entities")
@Tag("database")
class AdmissionPolicyTest {

    private static final long TICK = Duration.ofMillis(100).toNanos();

    private AdmissionPolicy<String> policy = new AdmissionPolicy<>(WorkKind.of("test", 4, 256));

    private final Deque<String> running = new ArrayDeque<>();

    private Pressure scarce = Pressure.CONNECTIONS;

    private long now;

    private int added;

    private void add(String group, int count) {
        IntStream.range(0, count).forEach((_) -> this.policy.add(group, group + this.added++));
    }

    private List<String> admit() {
        List<String> started = Stream.generate(() -> this.policy.next(this.now)).takeWhile(Objects::nonNull).toList();
        this.running.addAll(started);
        return started;
    }

    /** Complete tasks of the group "a" at a fixed rate. */
    private void run(int ticks, int completionsPerTick, BooleanSupplier pressure) {
        for (int tick = 0; tick < ticks; tick++) {
            for (int i = 0; i < completionsPerTick && !this.running.isEmpty(); i++) {
                this.policy.remove("a", this.running.remove());
                admit();
            }
            this.now += TICK;
            this.policy.adjust(this.now, TICK, pressure.getAsBoolean() ? this.scarce : Pressure.NONE);
            admit();
        }
    }

    @Test
    void newTasksPassSlowOnesWithoutAdmittingTheirBurst() {
        this.policy = new AdmissionPolicy<>(WorkKind.of("test", 4, 256).withNewestFirst());
        this.scarce = Pressure.CALLS;
        add("a", 100);
        admit();
        run(30, 0, () -> true);
        assertThat(this.running).hasSize(5);
        add("a", 2);
        assertThat(admit()).containsExactly("a101");
        this.policy.remove("a", "a101");
        assertThat(admit()).containsExactly("a100");
        this.scarce = Pressure.CONNECTIONS;
        run(10, 0, () -> true);
        add("a", 1);
        assertThat(admit()).isEmpty();
    }

    @Test
    void expiredSlotsAreNotReplacedWhileTheGroupWaitsForConnections() {
        this.policy = new AdmissionPolicy<>(WorkKind.of("test", 4, 256).runningChildren());
        add("a", 100);
        admit();
        for (int tick = 0; tick < 300; tick++) {
            this.now += TICK;
            this.policy.adjust(this.now, TICK, Pressure.NONE);
            this.policy.throttle("a"::equals);
            assertThat(admit()).isEmpty();
        }
        add("b", 1);
        assertThat(admit()).containsExactly("b100");
        run(1, 0, () -> false);
        assertThat(this.running).hasSize(6);
    }

    @Test
    void backlogStartsSlowlyAndUsesSpareCapacity() {
        add("a", 1000);
        assertThat(admit()).containsExactly("a0", "a1", "a2", "a3");
        run(20, 0, () -> false);
        assertThat(this.running).hasSize(256);
    }

    @ParameterizedTest
    @CsvSource({ "CALLS, 200, 24", "CALLS, 5, 10", "CONNECTIONS, 40, 20", "CONNECTIONS, 5, 4", "PROCESSORS, 40, 80",
            "PROCESSORS, 5, 10" })
    void underPressureTheLimitFollowsTheCompletions(Pressure pressure, int perTick, int expected) {
        this.scarce = pressure;
        add("a", 30_000);
        run(20, perTick, () -> false);
        run(70, perTick, () -> true);
        assertThat(this.running).hasSize(expected);
    }

    @Test
    void slowStatementsNeverTakeAWholePoolOfTen() {
        add("a", 5000);
        run(2, 0, () -> false);
        for (int tick = 0; tick < 200; tick++) {
            run(1, this.running.size(), () -> this.running.size() >= 8);
            assertThat(this.running).hasSizeBetween(5, 9);
        }
    }

    @Test
    void unusedLimitDoesNotAdmitALaterBurst() {
        add("a", 257);
        run(20, 0, () -> false);
        run(1, 256, () -> false);
        run(20, 0, () -> false);
        add("a", 1000);
        assertThat(admit()).hasSize(3);
    }

    @Test
    void stuckGroupDelaysNoOtherAndLosesItsSlotsAfterTenSeconds() {
        add("a", 1000);
        admit();
        run(100, 0, () -> true);
        add("b", 1);
        assertThat(admit()).containsExactly("b1000");
        assertThat(this.running).hasSize(5);
        run(1, 0, () -> true);
        assertThat(this.running).hasSize(9);
    }

    @Test
    void groupsTakeTurnsWithinASharedLimit() {
        this.policy = new AdmissionPolicy<>(new WorkKind("test", 1, 1, 1, WorkKind.MAX_HOLD, false, false));
        add("a", 5);
        add("b", 2);
        for (String expected : List.of("b5", "a0", "b6", "a1", "a2")) {
            assertThat(admit()).containsExactly(expected);
            this.policy.remove(expected.substring(0, 1), expected);
        }
    }

    @Test
    void expiredReservationsShareOneExtraSlot() {
        this.policy = new AdmissionPolicy<>(new WorkKind("test", 2, 2, 2, Duration.ZERO, false, false));
        add("a", 4);
        run(2, 0, () -> false);
        assertThat(this.running).map((task) -> this.policy.renew("a", task, this.now))
            .containsExactly(true, false, true, true);
    }

    @Test
    void newestTaskCanOvertakeAndACanceledOneNeverStarts() {
        this.policy = new AdmissionPolicy<>(WorkKind.of("test", 2, 2).withNewestFirst());
        add("a", 5);
        this.policy.remove("a", "a3");
        assertThat(admit()).containsExactly("a4", "a2");
    }

}
