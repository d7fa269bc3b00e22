package io.processhub.internal.execution.call;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.processhub.CallTimeout;
import io.processhub.ChildCallException;
import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.HubNotRunningException;
import io.processhub.RestartPolicy;
import io.processhub.support.Ledger;
import io.processhub.support.Ledger.Entry;
import io.processhub.support.LedgerApi;
import io.processhub.support.TestApplications;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

/**
 * Tests the results and failures of calls to children, on two members that all tests
 * share.
 */
@Tag("calls")
class ChildCallsClusterTest {

    private static final RestartPolicy FAST = new RestartPolicy(RestartPolicy.Mode.PERMANENT, 2, Duration.ofMinutes(1),
            new RestartPolicy.Backoff(Duration.ofMillis(50), 1, Duration.ofMillis(50), 0));

    private static final Ledger.ReceivedCalls BOOK = new Ledger.ReceivedCalls();

    private static final CompletableFuture<Void> READY = new CompletableFuture<>();

    private static final CompletableFuture<Void> POLITELY_CALLED = new CompletableFuture<>();

    private static final TestHubs HUBS = new TestHubs(FAST);

    @BeforeAll
    static void twoMembersWithTwentyChildren() throws Exception {
        for (int i = 0; i < 2; i++) {
            HUBS.join(() -> new TestChildTypes().slowToBuild("slow", READY).with("doomed", (child) -> {
                throw new IllegalStateException("never");
            })
                .withBean("ledger", (workers) -> new Ledger(workers, BOOK))
                .withBean("polite", (workers) -> new Ledger.InterruptRestoring(workers, BOOK, POLITELY_CALLED))
                .withBean("parallel", (workers) -> new Ledger.Parallel(workers, BOOK)));
        }
        caller().startAll("k", "ledger", 20);
        HUBS.awaitRunning(20);
    }

    @AfterAll
    static void close() {
        READY.complete(null);
        HUBS.close();
    }

    private static TestMember caller() {
        return HUBS.members().getFirst();
    }

    /** Return the ID of one child from each of the two members. */
    private static List<String> oneOnEach() {
        return HUBS.members()
            .stream()
            .map((member) -> member.workers.running()
                .keySet()
                .stream()
                .map(ChildKey::value)
                .filter((id) -> id.startsWith("k"))
                .findFirst()
                .orElseThrow())
            .toList();
    }

    private static ChildCallException failure(CompletableFuture<?> answer) {
        return assertThat(answer).failsWithin(TestApplications.LONG)
            .withThrowableThat()
            .havingCause()
            .asInstanceOf(InstanceOfAssertFactories.type(ChildCallException.class))
            .actual();
    }

    @Test
    void askAndTellWorkFromEveryMember() throws Exception {
        for (int i = 0; i < 20; i++) {
            for (TestMember member : HUBS.members()) {
                String caller = member.id().value();
                assertThat(member.template.ask("k" + i, new Entry("k" + i, caller, 7), Long.class)
                    .get(30, TimeUnit.SECONDS)).isEqualTo(7);
                assertThat(member.template.tell("k" + i, new Entry("k" + i, caller, 8)).get(30, TimeUnit.SECONDS))
                    .isNull();
                assertThat(BOOK.of("k" + i, caller)).containsExactly(7L, 8L);
            }
        }
    }

    @Test
    void clientSupportsSyncAsyncVoidAndDefaultMethods() throws Exception {
        for (int i = 0; i < 20; i++) {
            LedgerApi ledger = caller().template.client(LedgerApi.class, "k" + i, Duration.ofSeconds(30));
            Entry entry = new Entry("k" + i, "c", i);
            assertThat(ledger.add(entry)).isEqualTo(i);
            assertThat(ledger.later(entry).get(30, TimeUnit.SECONDS)).isEqualTo(entry);
            ledger.sleep(Duration.ofMillis(1));
            assertThat(ledger.twice(entry)).isEqualTo(i + "," + i);
            assertThat(ledger).hasToString("LedgerApi of child 'k" + i + "'").isEqualTo(ledger);
        }
    }

    @Test
    void mutableArgumentsAreCopiedEvenForLocalCalls() {
        for (int i = 0; i < 20; i++) {
            List<String> lines = new ArrayList<>(List.of("mine"));
            assertThat(caller().template.client(LedgerApi.class, "k" + i).lengthen(lines)).isEqualTo(2);
            assertThat(lines).containsExactly("mine");
        }
    }

    @Test
    void callerReceivesTypeAndMessageOfChildException() throws Exception {
        for (int i = 0; i < 20; i++) {
            ChildCallException ex = failure(caller().template.ask("k" + i, new Entry("k" + i, "c", -5), Long.class));
            assertThat(ex.reason()).isEqualTo(Reason.CHILD_THREW);
            assertThat(ex.thrown()).isEqualTo("java.lang.IllegalArgumentException");
            assertThat(ex)
                .hasMessage("child 'k" + i + "': the call threw java.lang.IllegalArgumentException: sequence -5");
        }
    }

    @Test
    @Tag("variation")
    void slowCallTimesOutAndNextCallSucceeds() {
        oneOnEach().parallelStream().forEach((id) -> {
            LedgerApi ledger = caller().template.client(LedgerApi.class, id);
            assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> ledger.sleep(Duration.ofSeconds(2)))
                .withMessageContaining("it may have been executed or may still be")
                .satisfies((ex) -> assertThat(ex.reason()).isEqualTo(Reason.TIMED_OUT));
            assertThat(ledger.add(new Entry(id, "c", 1))).isEqualTo(1);
        });
    }

    @Test
    void callToUnknownOrStoppedChildFails() throws Exception {
        ChildCallException ex = failure(caller().template.tell("nobody", "hello"));
        assertThat(ex.reason()).isEqualTo(Reason.UNKNOWN_CHILD);
        assertThat(ex).hasMessage("child 'nobody': there is no such child");
        caller().start("stopped", "ledger");
        caller().template.stop("stopped").get(30, TimeUnit.SECONDS).orThrow();
        assertThat(failure(HUBS.members().getLast().template.tell("stopped", new Entry("stopped", "c", 1))).reason())
            .isEqualTo(Reason.UNKNOWN_CHILD);
    }

    @Test
    @Tag("variation")
    void stopLetsCallFinishEvenIfChildRestoresInterruptFlag() throws Exception {
        caller().start("polite", "polite");
        CompletableFuture<Integer> call = caller().template.client(LedgerApi.class, "polite").measureConcurrency();
        POLITELY_CALLED.get(30, TimeUnit.SECONDS);
        caller().template.stop("polite").get(30, TimeUnit.SECONDS).orThrow();
        assertThat(call.get(30, TimeUnit.SECONDS)).isEqualTo(1);
        assertThat(HUBS.members()).noneMatch((member) -> member.workers.isDestroyedInterrupted());
    }

    @Test
    void callFailsWhenArgumentOrReplyIsNotSerializable() throws Exception {
        for (int i = 0; i < 20; i++) {
            LedgerApi ledger = caller().template.client(LedgerApi.class, "k" + i);
            assertThatExceptionOfType(ChildCallException.class).isThrownBy(ledger::unwritable)
                .withMessageContaining("reply cannot be sent as JSON")
                .satisfies((ex) -> assertThat(ex.reason()).isEqualTo(Reason.NOT_SERIALIZABLE));
            assertThat(failure(caller().template.tell("k" + i, List.of("no entry"))).reason())
                .isEqualTo(Reason.NOT_SERIALIZABLE);
        }
        assertThat(failure(caller().template.tell("k1", new Unwritable())).reason()).isEqualTo(Reason.NOT_SERIALIZABLE);
    }

    @Test
    void unsupportedCallFailsAndNamesWhatIsMissing() throws Exception {
        caller().start("mute", "idle");
        ChildCallException ex = failure(caller().template.tell("mute", "hello"));
        assertThat(ex.reason()).isEqualTo(Reason.NOT_SUPPORTED);
        assertThat(ex).hasMessageContaining("does not implement MessageReceiver");
        assertThatExceptionOfType(ChildCallException.class)
            .isThrownBy(() -> caller().template.client(LedgerApi.class, "mute").add(new Entry("mute", "c", 1)))
            .withMessageContaining("has no method " + LedgerApi.class.getName() + "#add");
        assertThatIllegalArgumentException().isThrownBy(() -> caller().template.client(Ledger.class, "k1"))
            .withMessageContaining("(expected: an interface)");
        assertThatIllegalArgumentException().isThrownBy(() -> caller().template.client(ZeroTimeoutApi.class, "k1"))
            .withMessageContaining("PT0S (expected: more than 0)");
    }

    @Test
    void callToParkedChildFailsWithItsError() throws Exception {
        caller().start("doomed", "doomed");
        await().untilAsserted(() -> assertThat(failure(caller().template.tell("doomed", "hello")))
            .hasMessageContaining("IllegalStateException: never")
            .satisfies((ex) -> assertThat(ex.reason()).isEqualTo(Reason.PARKED)));
    }

    @Test
    @Tag("variation")
    void callsToAChildThatIsStillBeingBuiltWait() throws Exception {
        caller().start("slow", "slow");
        CompletableFuture<Void> answer = caller().template.tell("slow", "hello");
        assertThat(answer).isNotDone();
        READY.complete(null);
        assertThat(failure(answer).reason()).isEqualTo(Reason.NOT_SUPPORTED);
    }

    @Test
    void callsToOneChildRunOneAtATimeUnlessItIsConcurrent() throws Exception {
        caller().start("parallel", "parallel");
        await().until(() -> HUBS.members().stream().allMatch((member) -> member.template.find("parallel").isPresent()));
        assertThat(crowd("k1")).isEqualTo(1);
        assertThat(crowd("parallel")).isGreaterThan(1);
    }

    private int crowd(String id) throws InterruptedException {
        List<CompletableFuture<Integer>> calls = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            calls.add(HUBS.members().get(i % 2).template.client(LedgerApi.class, id).measureConcurrency());
        }
        return calls.stream().mapToInt(CompletableFuture::join).max().orElseThrow();
    }

    @Test
    void stoppedHubRejectsCalls() throws Exception {
        try (TestHubs hubs = new TestHubs()) {
            TestMember member = hubs.join();
            member.hub.stop(Duration.ofSeconds(30));
            assertThatExceptionOfType(HubNotRunningException.class)
                .isThrownBy(() -> member.template.tell("k1", "hello"));
        }
    }

    interface ZeroTimeoutApi {

        @CallTimeout("0s")
        void call();

    }

    /** A value that Jackson cannot serialize. */
    static final class Unwritable {

        public @Nullable Object getSecret() {
            throw new IllegalStateException("nobody may read this");
        }

    }

}
