package io.processhub.test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.AlarmListener;
import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.ChildProcess;
import io.processhub.ChildStateException;
import io.processhub.test.LoanApi.FeesDue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Tests {@link ChildTestKit} with entities, children without a run method, and alarms.
 */
@Tag("test-kits")
@Tag("entities")
class EntityTestKitTest {

    private final TestClock clock = new TestClock();

    private final List<String> events = new CopyOnWriteArrayList<>();

    @Test
    void overdueLoanIsChargedEveryDay() {
        TestClock clock = new TestClock();
        try (ChildTestKit loan = ChildTestKit.entity(Loan.class, "42", (child) -> new Loan(child, clock))) {
            loan.clock(clock).start();
            loan.client(LoanApi.class).borrow(Duration.ofDays(14));
            loan.timePasses(Duration.ofDays(13));
            assertThat(loan.isActive()).isFalse();
            loan.timePasses(Duration.ofDays(3));
            assertThat(loan.savedState()).contains(new Loan.State(3, ""));
        }
    }

    private ChildTestKit kit() {
        return ChildTestKit.entity(Loan.class, "42", Observed::new).clock(this.clock);
    }

    @Test
    void entityIsActivatedByACallAndPassivatedWithItsStateWhenIdle() {
        try (ChildTestKit kit = kit().state(new Loan.State(5, "")).start()) {
            LoanApi loan = kit.client(LoanApi.class);
            assertThat(kit.isActive()).isFalse();
            loan.annotateUnsaved("torn");
            kit.timePasses(Duration.ofMinutes(10).minusMillis(1));
            assertThat(kit.savedState()).contains(new Loan.State(5, ""));
            assertThat(kit.isActive()).isTrue();
            kit.timePasses(Duration.ofMillis(1));
            assertThat(this.events).containsExactly("activate", "deactivate");
            assertThat(loan.charge(1)).isEqualTo(6);
            assertThat(loan.epoch()).isEqualTo(2);
            assertThat(kit.states()).containsExactly(new Loan.State(6, "torn"));
        }
        assertThat(this.events).containsExactly("activate", "deactivate", "activate", "deactivate");
    }

    @Test
    void stateAndDeclaredExceptionsWorkAcrossPassivations() {
        try (ChildTestKit kit = kit().start()) {
            for (int i = 0; i < 200; i++) {
                assertThat(kit.client(LoanApi.class).charge((i == 0) ? 2 : 0)).isEqualTo(2);
                kit.passivate();
            }
            assertThatExceptionOfType(FeesDue.class).isThrownBy(kit.client(LoanApi.class)::giveBack)
                .matches((due) -> due.fees == 2);
        }
    }

    @Test
    void deletionRemovesStateAndAlarm() {
        try (ChildTestKit kit = kit().start()) {
            LoanApi loan = kit.client(LoanApi.class);
            loan.charge(1);
            loan.borrow(Duration.ofDays(1));
            assertThat(kit.alarm()).contains(this.clock.instant().plus(Duration.ofDays(1)));
            kit.delete();
            assertThat(kit.alarm()).isEmpty();
            assertThat(kit.savedState()).isEmpty();
            assertThat(loan.charge(1)).isEqualTo(1);
        }
    }

    @Test
    void failedAlarmIsRetriedInSimulatedTime() {
        AtomicInteger attempts = new AtomicInteger();
        try (ChildTestKit kit = ChildTestKit.entity(Loan.class, "42", (child) -> new Loan(child, this.clock) {

            @Override
            public void onAlarm() {
                if (attempts.incrementAndGet() < 3) {
                    throw new IllegalStateException("not now");
                }
            }

        }).clock(this.clock).idleTimeout(Duration.ofMillis(500)).start()) {
            kit.client(LoanApi.class).borrow(Duration.ofSeconds(1));
            kit.timePasses(Duration.ofSeconds(3));
            assertThat(attempts).hasValue(2);
            kit.timePasses(Duration.ofSeconds(1));
            assertThat(attempts).hasValue(3);
            assertThat(kit.alarm()).isEmpty();
        }
    }

    @Test
    void entityRestartsFromItsSavedStateAfterARejectedSaveOrALostLease() {
        try (ChildTestKit kit = kit().start()) {
            LoanApi loan = kit.client(LoanApi.class);
            loan.charge(1);
            loan.annotateUnsaved("x".repeat(1 << 20));
            assertThatExceptionOfType(AssertionError.class).isThrownBy(kit::move).withMessageContaining("did not move");
            assertThatExceptionOfType(ChildStateException.class).isThrownBy(kit::passivate);
            assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> loan.charge(1));
            assertThat(loan.charge(1)).isEqualTo(2);
            loan.annotateUnsaved("lost");
            kit.loseLease();
            loan.charge(1);
            assertThat(kit.savedState()).contains(new Loan.State(3, ""));
        }
    }

    @Test
    void failedActivationFailsTheCall() {
        try (ChildTestKit kit = ChildTestKit.entity(Loan.class, "42", (_) -> {
            throw new IllegalStateException("no catalog");
        }).start()) {
            assertThatExceptionOfType(ChildCallException.class).isThrownBy(kit.client(LoanApi.class)::epoch)
                .withMessageContaining("no catalog");
        }
    }

    @Test
    void childWithoutRunReceivesItsArgumentsAndAlarmsAndIsNeverPassivated() {
        try (ChildTestKit kit = ChildTestKit.withoutRun(Loan.class, (ChildContext<String> child) -> {
            this.events.add(child.args());
            return new Observed(child);
        }, "argument").clock(this.clock).start()) {
            kit.client(LoanApi.class).borrow(Duration.ofDays(1));
            kit.timePasses(Duration.ofDays(2));
            assertThat(this.events).containsExactly("argument", "activate");
            assertThatExceptionOfType(FeesDue.class).isThrownBy(kit.client(LoanApi.class)::giveBack);
            assertThatIllegalStateException().isThrownBy(kit::passivate).withMessageContaining("not an entity");
            kit.move();
            assertThat(kit.savedState()).contains(new Loan.State(2, ""));
            assertThat(this.events).endsWith("deactivate");
        }
    }

    @Test
    void sleepsAndAlarmsOfAChildWithRunShareTheClock() {
        Instant start = this.clock.instant();
        class Sleeper implements ChildProcess<Void>, AlarmListener {

            @Override
            public void run(ChildContext<Void> child) throws InterruptedException {
                while (child.isActive()) {
                    child.setAlarm(EntityTestKitTest.this.clock.instant().plusSeconds(3));
                    child.sleep(Duration.ofSeconds(10));
                    log("awake");
                }
            }

            @Override
            public void onAlarm() {
                log("alarm");
            }

            private void log(String event) {
                Duration elapsed = Duration.between(start, EntityTestKitTest.this.clock.instant());
                EntityTestKitTest.this.events.add(event + " " + elapsed.toSeconds());
            }

        }
        try (ChildTestKit kit = ChildTestKit.of(new Sleeper()).clock(this.clock).start()) {
            kit.timePasses(Duration.ofSeconds(20));
            assertThat(this.events).containsExactly("alarm 3", "awake 10", "alarm 13", "awake 20");
        }
    }

    @Test
    void onlyAnEntityTypeIsAccepted() {
        assertThatIllegalArgumentException().isThrownBy(() -> ChildTestKit.entity(Object.class, "42", (_) -> "none"))
            .withMessageContaining("has an idleTimeout");
    }

    private final class Observed extends Loan implements ChildLifecycle {

        Observed(ChildContext<?> child) {
            super(child, EntityTestKitTest.this.clock);
        }

        @Override
        public void onActivate() {
            EntityTestKitTest.this.events.add("activate");
        }

        @Override
        public void onDeactivate() {
            EntityTestKitTest.this.events.add("deactivate");
        }

    }

}
