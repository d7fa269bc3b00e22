package io.processhub.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Handover;
import io.processhub.MessageReceiver;
import io.processhub.Role;
import io.processhub.RoleAware;
import io.processhub.restart.ExitReason;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

@Tag("test-kits")
class ChildTestKitTest {

    private final Counter counter = new Counter();

    private final ChildTestKit kit = ChildTestKit.of(this.counter, new Counter.Args(Duration.ofHours(1)));

    private static List<Counter.Count> counts(long... counts) {
        List<Counter.Count> all = new ArrayList<>();
        for (long count : counts) {
            all.add(new Counter.Count(count));
        }
        return all;
    }

    @Test
    void timeAdvancesOnlyOnRequest() {
        try (this.kit) {
            this.kit.start().timePasses(Duration.ZERO);
            assertThat(this.kit.states()).isEqualTo(counts(1));
            this.kit.timePasses(Duration.ofMinutes(59));
            assertThat(this.kit.states()).isEqualTo(counts(1));
            this.kit.timePasses(Duration.ofMinutes(1));
            assertThat(this.kit.states()).isEqualTo(counts(1, 2));
            this.kit.timePasses(Duration.ofHours(3));
            assertThat(this.kit.states()).isEqualTo(counts(1, 2, 3, 4, 5));
        }
    }

    @Test
    void childResumesFromStateAndExportsItOnMove() {
        this.kit.state(new Counter.Count(41)).start().timePasses(Duration.ZERO);
        this.kit.move();
        assertThat(this.kit.states()).isEqualTo(counts(42, 42));
        assertThat(this.kit.awaitEnd()).isEqualTo(new ExitReason.Stopped());
    }

    @Test
    void aChildThatIsNotReadyDoesNotMove() {
        try (this.kit) {
            this.kit.start().timePasses(Duration.ZERO);
            this.counter.ready = false;
            assertThatExceptionOfType(AssertionError.class).isThrownBy(this.kit::move)
                .withMessage("the child did not move: it is not ready to move");
        }
    }

    @Test
    void childCanReceiveContextInConstructor() {
        try (ChildTestKit reporter = ChildTestKit.building(Reporter::new, "EUR/USD")) {
            reporter.metadata("tenant", "acme").start();
            assertThat(reporter.ask("who are you?", String.class)).isEqualTo("EUR/USD of acme, start 1");
        }
    }

    private static final class Reporter implements ChildProcess<String>, MessageReceiver<String> {

        private final ChildContext<String> child;

        private final String name;

        Reporter(ChildContext<String> child) {
            this.child = child;
            this.name = child.args() + " of " + child.metadata().get("tenant");
        }

        @Override
        public void run(ChildContext<String> child) throws Exception {
            while (this.child.isActive()) {
                this.child.sleep(Duration.ofHours(1));
            }
        }

        @Override
        public Object receive(String message) {
            return this.name + ", start " + this.child.incarnation();
        }

    }

    @Test
    void callsBehaveAsIfFromAnotherMember() {
        try (this.kit) {
            this.kit.start().timePasses(Duration.ZERO);
            assertThat(this.kit.ask(List.of(1, 2), String.class)).isEqualTo("[1, 2] of ArrayList");
            assertThat(this.kit.client(CounterApi.class).add(new Counter.Count(2))).isEqualTo(new Counter.Count(3));
            assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> this.kit.ask("fail", String.class))
                .withMessageContaining("as it should");
        }
    }

    @Test
    void standbySavesNoCheckpointsUntilPromoted() {
        try (this.kit) {
            this.kit.role(Role.PASSIVE).start().timePasses(Duration.ofHours(1));
            assertThat(this.kit.states()).isEmpty();
            this.kit.changeRole(Role.ACTIVE);
            await().until(() -> this.counter.roles.contains(Role.ACTIVE));
            this.kit.timePasses(Duration.ofHours(1));
            assertThat(this.kit.states()).isEqualTo(counts(3));
            this.kit.changeRole(Role.PASSIVE);
        }
        assertThat(this.counter.roles).containsExactly(Role.PASSIVE, Role.ACTIVE, Role.PASSIVE);
    }

    /** The handover would otherwise miss the work that precedes the notification. */
    @Test
    void activeChildIsToldToEndItsWorkBeforeItsHandoverAndResumesIfThatFails() {
        List<String> events = new CopyOnWriteArrayList<>();
        class Listener implements ChildProcess<Void>, Handover<Integer>, RoleAware {

            @Override
            public void run(ChildContext<Void> child) throws InterruptedException {
                child.sleep(Duration.ofDays(1));
            }

            @Override
            public void onRole(Role role) {
                events.add(role.name());
            }

            @Override
            public Integer exportState() {
                events.add("export");
                if (Collections.frequency(events, "export") == 1) {
                    throw new IllegalStateException("not yet");
                }
                return 1;
            }

            @Override
            public void importState(Integer state) {
            }

        }
        try (ChildTestKit listener = ChildTestKit.of(new Listener()).start()) {
            listener.timePasses(Duration.ZERO);
            assertThatExceptionOfType(AssertionError.class).isThrownBy(listener::move);
            await().until(() -> events.size() == 4);
            listener.move();
        }
        assertThat(events).containsExactly("ACTIVE", "PASSIVE", "export", "ACTIVE", "PASSIVE", "export");
    }

    @Test
    void childThatPollsItsRoleIsPromotedAndEndsWhenItLosesTheRole() {
        List<Role> roles = new CopyOnWriteArrayList<>();
        try (ChildTestKit polling = ChildTestKit.of((child) -> {
            while (child.isActive()) {
                roles.add(child.role());
                child.sleep(Duration.ofSeconds(1));
            }
        })) {
            polling.role(Role.PASSIVE).start().timePasses(Duration.ZERO);
            polling.changeRole(Role.ACTIVE);
            polling.timePasses(Duration.ofSeconds(1));
            polling.changeRole(Role.PASSIVE);
            assertThat(polling.awaitEnd()).isEqualTo(new ExitReason.Stopped());
        }
        assertThat(roles).containsExactly(Role.PASSIVE, Role.ACTIVE);
    }

    @Test
    void childStopsWithoutCheckpointAfterLosingLease() {
        this.kit.start().timePasses(Duration.ZERO);
        this.kit.loseLease();
        this.kit.timePasses(Duration.ofHours(1));
        assertThat(this.kit.awaitEnd()).isEqualTo(new ExitReason.Stopped());
        assertThat(this.kit.states()).isEqualTo(counts(1));
    }

    @Test
    void exitReasonIsReported() {
        assertThat(this.kit.start().stop()).isEqualTo(new ExitReason.Stopped());
        assertThat(ChildTestKit.of((child) -> {
        }).start().awaitEnd()).isEqualTo(new ExitReason.Completed());
        ChildProcess<String> failing = (child) -> {
            throw new IllegalStateException(child.args());
        };
        assertThat(ChildTestKit.of(failing, "no luck").start().awaitEnd())
            .isEqualTo(new ExitReason.Failed("java.lang.IllegalStateException: no luck"));
    }

    @Test
    void childFailsIfStateCannotBeImported() {
        try (this.kit) {
            this.kit.state("forty-one").start().timePasses(Duration.ofHours(1));
            assertThat(this.kit.states()).isEmpty();
            assertThat(this.kit.awaitEnd()).isInstanceOf(ExitReason.Failed.class);
        }
    }

    @Test
    void callsInWrongLifecyclePhaseFailImmediately() {
        assertThatIllegalStateException().isThrownBy(() -> this.kit.timePasses(Duration.ZERO))
            .withMessage("the child has not been started; call start() first");
        try (this.kit) {
            this.kit.start();
            assertThat(List.<ThrowingCallable>of(() -> this.kit.state(new Counter.Count(41)),
                    () -> this.kit.role(Role.PASSIVE), () -> this.kit.metadata("desk", "7"), this.kit::start))
                .allSatisfy((late) -> assertThatIllegalStateException().isThrownBy(late)
                    .withMessageStartingWith("the child has already been started"));
        }
    }

    @Test
    void negativeDurationIsRejected() {
        try (this.kit) {
            this.kit.start();
            assertThatIllegalArgumentException().isThrownBy(() -> this.kit.timePasses(Duration.ofSeconds(-1)))
                .withMessage("duration: PT-1S (expected: not negative)");
        }
    }

    /** Repeated because closing the kit races with the child's failure. */
    @RepeatedTest(50)
    void unobservedChildFailureFailsTestOnClose() {
        ChildProcess<String> broken = (child) -> {
            throw new IllegalStateException("no line to " + child.args());
        };
        ChildTestKit unseen = ChildTestKit.of(broken, "Oslo");
        unseen.start();
        unseen.timePasses(Duration.ofSeconds(1));
        assertThatExceptionOfType(AssertionError.class).isThrownBy(unseen::close)
            .withMessageContainingAll("the child has failed", "no line to Oslo");
    }

    interface CounterApi {

        Counter.Count add(Counter.Count more);

    }

    static class Counter implements ChildProcess<Counter.Args>, Handover<Counter.Count>, MessageReceiver<Object>,
            RoleAware, CounterApi {

        record Args(Duration every) {
        }

        record Count(long value) {
        }

        final List<Role> roles = new CopyOnWriteArrayList<>();

        volatile boolean ready = true;

        private volatile long count;

        @Override
        @SuppressWarnings("NonAtomicVolatileUpdate")
        public void run(ChildContext<Args> child) throws InterruptedException {
            while (child.isActive()) {
                this.count++;
                child.checkpoint(exportState());
                child.sleep(child.args().every());
            }
        }

        @Override
        public Count exportState() {
            return new Count(this.count);
        }

        @Override
        public void importState(Count state) {
            this.count = state.value();
        }

        @Override
        public boolean readyToMove() {
            return this.ready;
        }

        @Override
        public String receive(Object message) {
            if (message.equals("fail")) {
                throw new IllegalStateException("as it should");
            }
            return message + " of " + message.getClass().getSimpleName();
        }

        @Override
        public void onRole(Role role) {
            this.roles.add(role);
        }

        @Override
        public Count add(Count more) {
            return new Count(this.count + more.value());
        }

    }

}
