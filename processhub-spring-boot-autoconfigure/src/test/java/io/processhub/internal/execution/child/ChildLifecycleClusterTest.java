package io.processhub.internal.execution.child;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.ChildContext;
import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.ProcessHubTemplate;
import io.processhub.StartOptions;
import io.processhub.StartResult;
import io.processhub.support.Children;
import io.processhub.support.SleepingChild;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests how children start, fail and end in a Spring Boot application. */
@Tag("supervision")
@Tag("calls")
@ExtendWith(OutputCaptureExtension.class)
@Tag("variation")
class ChildLifecycleClusterTest {

    @AutoClose
    private static final TestApplications APPLICATIONS = new TestApplications();

    private static final StartOptions UNTIL_BUILT = StartOptions.defaults().awaitBuilt(true).logFailures(false);

    private static ProcessHubTemplate hub;

    @BeforeAll
    static void start() {
        hub = APPLICATIONS
            .start(List.of(TestApplications.Plain.class, SlowInitializer.class, ContextInConstructor.class,
                    Broken.class, ReturnsImmediately.class, FailsTwice.class))
            .getBean(ProcessHubTemplate.class);
    }

    private static Claim claim(String id) {
        return hub.find(id).flatMap(ChildRecord::active).orElseThrow();
    }

    @Test
    void callsWaitUntilChildHasInitialized() {
        List<ChildSpec> specs = Children.start(hub, "beginner", SlowInitializer.class, 50);
        assertThat(specs.stream().map((spec) -> hub.ask(spec.key().value(), "name", String.class)).toList()).allSatisfy(
                (answer) -> assertThat(answer).succeedsWithin(TestApplications.LONG).asString().startsWith("beginner"));
    }

    @Test
    void aChildHasItsContextInTheConstructor() {
        hub.start(ChildSpec.of("informed", ContextInConstructor.class).metadata("tenant", "acme")).join().orThrow();
        assertThat(hub.ask("informed", "name", String.class)).succeedsWithin(TestApplications.LONG)
            .isEqualTo("informed of acme under epoch " + claim("informed").epoch());
    }

    @Test
    void awaitBuiltReportsRunningChildOrCreationFailure() {
        assertThat(
                hub.start(ChildSpec.of("plain", ContextInConstructor.class)).join().started().get(ChildKey.of("plain")))
            .extracting(Claim::state)
            .containsExactly(Claim.State.STARTING);
        StartResult result = hub
            .startAll(List.of(ChildSpec.of("sound", ContextInConstructor.class), ChildSpec.of("broken", Broken.class)),
                    UNTIL_BUILT)
            .join();
        assertThat(result.started().get(ChildKey.of("sound"))).extracting(Claim::state)
            .containsExactly(Claim.State.RUNNING);
        assertThat(result.errors()).singleElement()
            .isInstanceOf(ChildError.Refused.class)
            .satisfies((error) -> assertThat(error.message()).contains("'broken'", "the bean could not be created",
                    "no such market"));
        await().until(() -> hub.find("broken").isEmpty());
        assertThat(hub.find("sound")).isPresent();
    }

    @Test
    void creationFailureRollsBackBatch() {
        StartResult result = hub
            .startAll(List.of(ChildSpec.of("first", ContextInConstructor.class), ChildSpec.of("second", Broken.class)),
                    UNTIL_BUILT.onFailure(StartOptions.OnFailure.ROLLBACK))
            .join();
        assertThat(result.rolledBack()).isTrue();
        assertThat(hub.find("first")).isEmpty();
        await().until(() -> hub.find("second").isEmpty());
    }

    @Test
    void permanentChildThatReturnsImmediatelyIsReportedWithHint(CapturedOutput output) {
        Children.start(hub, ChildSpec.of("hasty1", ReturnsImmediately.class),
                ChildSpec.of("hasty2", ReturnsImmediately.class));
        await().until(() -> claim("hasty1").incarnation() > 2);
        assertThat(claim("hasty1").error()).contains("its run method returned", "transient");
        assertThat(
                output.toString().lines().filter((line) -> line.contains("returned from its run method immediately")))
            .hasSize(1);
        hub.stopAll(List.of("hasty1", "hasty2")).join().orThrow();
    }

    @Test
    void errorIsClearedAfterRecovery() {
        hub.start(ChildSpec.of("clumsy", FailsTwice.class)).join().orThrow();
        await().until(() -> claim("clumsy").error() != null);
        await().until(() -> claim("clumsy").error() == null);
        assertThat(claim("clumsy").state()).isEqualTo(Claim.State.RUNNING);
    }

    @HubProcess("beginner")
    static class SlowInitializer extends SleepingChild implements MessageReceiver<String> {

        private volatile String name = "nobody";

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            Thread.sleep(50);
            this.name = child.key().value();
            super.run(child);
        }

        @Override
        public Object receive(String message) {
            return this.name;
        }

    }

    @HubProcess("informed")
    static class ContextInConstructor extends SleepingChild implements MessageReceiver<String> {

        private final String name;

        private final ChildContext<Void> child;

        ContextInConstructor(ChildContext<Void> child) {
            this.child = child;
            this.name = child.key() + " of " + child.metadata().get("tenant");
        }

        @Override
        public Object receive(String message) {
            return this.name + " under epoch " + this.child.epoch();
        }

    }

    @HubProcess("broken")
    static class Broken extends SleepingChild {

        Broken() {
            throw new IllegalStateException("no such market");
        }

    }

    @HubProcess("hasty")
    static class ReturnsImmediately implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) {
        }

    }

    @HubProcess("clumsy")
    static class FailsTwice extends SleepingChild {

        private static final AtomicInteger STARTS = new AtomicInteger();

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            if (STARTS.incrementAndGet() < 3) {
                throw new IllegalStateException("stumbled");
            }
            super.run(child);
        }

    }

}
