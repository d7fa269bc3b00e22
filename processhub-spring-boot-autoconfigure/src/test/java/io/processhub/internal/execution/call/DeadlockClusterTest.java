package io.processhub.internal.execution.call;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Concurrent;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.Children;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.core.NestedExceptionUtils;

import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests cycles of calls between children on two members. The calls have a timeout of an
 * hour, so only deadlock detection can end them.
 */
@Tag("calls")
class DeadlockClusterTest {

    private static final Duration HOUR = Duration.ofHours(1);

    private static final Queue<String> executed = new ConcurrentLinkedQueue<>();

    private static final Map<String, String> outcomes = new ConcurrentHashMap<>();

    private static final CyclicBarrier bothBusy = new CyclicBarrier(2);

    @AutoClose
    private static ClusterTestKit cluster;

    @BeforeAll
    static void start() {
        cluster = TestApplications.kit(TestApplications.Plain.class, Relay.class, ConcurrentRelay.class).start(2);
        Children.start(cluster.hub(), Stream.of("a", "b", "c").map((id) -> ChildSpec.of(id, Relay.class, "")).toList());
        cluster.hub().start(ChildSpec.of("concurrent", ConcurrentRelay.class, "")).join().orThrow();
        TestMember ofA = cluster.awaitRunning("a");
        if (cluster.awaitRunning("b") == ofA) {
            TestMember other = cluster.members().stream().filter(not(ofA::equals)).findAny().orElseThrow();
            cluster.hub().move("b", other.hub().localMember().id()).join();
        }
    }

    @BeforeEach
    void clear() {
        executed.clear();
    }

    private static CompletableFuture<String> send(String id, String script) {
        return cluster.hub().ask(id, script, String.class, HOUR).orTimeout(30, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @CsvSource({ "client:a end, a -> a", "join:a end, a -> a", "derived:a end, a -> a", "all:a end, a -> a",
            "client:b client:a end, a -> b -> a", "join:b derived:c client:a end, a -> b -> c -> a",
            "client:concurrent client:a end, a -> concurrent -> a" })
    void theCallThatClosesACycleFailsAndIsNeverExecuted(String script, String cycle) {
        assertThat(send("a", script).join()).contains("Deadlock: the calls " + cycle + " wait for each other");
        assertThat(send("a", "later").join()).isEqualTo("later");
        assertThat(executed).doesNotContain("a end");
    }

    @Test
    void ofTwoIndependentCallsThatCrossExactlyOneFails() {
        List<CompletableFuture<String>> calls = List.of(send("a", "meet client:b end"), send("b", "meet client:a end"));
        assertThat(calls).map(CompletableFuture::join)
            .satisfiesExactlyInAnyOrder((result) -> assertThat(result).isEqualTo("end"),
                    (result) -> assertThat(result).contains("Deadlock"));
    }

    @Tag("extended")
    @ParameterizedTest
    @CsvSource({ "a, tell:a end", "a, tell:b client:a end", "a, client:b slow end",
            "concurrent, client:concurrent slow end" })
    void callsThatCanCompleteAreLeftAlone(String id, String script) {
        assertThat(send(id, script).join()).isIn("told", "end");
        await().until(() -> executed.stream().anyMatch((step) -> step.matches("\\w+ (slow )?end")));
    }

    @Test
    void aChildThatCallsItselfWhileItIsCreatedOrStoppedGetsAnError() {
        cluster.hub().start(ChildSpec.of("lifecycle", Relay.class, "client:lifecycle end")).join().orThrow();
        await().until(() -> outcomes.containsKey("lifecycle running"));
        assertThat(outcomes.get("lifecycle created")).contains("Deadlock: the calls lifecycle -> lifecycle");
        assertThat(outcomes.get("lifecycle running")).isEqualTo("end");

        cluster.hub().restart("lifecycle");
        await().until(() -> outcomes.containsKey("lifecycle stopping"));
        assertThat(outcomes.get("lifecycle stopping")).contains("Deadlock: the calls lifecycle -> lifecycle");
    }

    @Test
    void aChildThatWaitsForItsOwnStopGetsAnErrorAndStops() {
        cluster.hub().start(ChildSpec.of("quitter", Relay.class, "")).join().orThrow();
        assertThat(send("quitter", "stop:quitter").join()).contains("Deadlock: child 'quitter' waits for stop()");
        await().until(() -> cluster.hub().find("quitter").isEmpty());
    }

    interface RelayApi {

        String relay(String script) throws Exception;

    }

    /** Executes the first word of a script, and passes the rest on. */
    @HubProcess("relay")
    static class Relay implements ChildProcess<String>, MessageReceiver<String>, RelayApi {

        private final ProcessHubTemplate hub;

        private final ChildContext<String> child;

        Relay(ProcessHubTemplate hub, ChildContext<String> child) {
            this.hub = hub;
            this.child = child;
            runScript("created");
        }

        @Override
        public void run(ChildContext<String> child) throws InterruptedException {
            try {
                child.sleep(Duration.ofMillis(1));
                runScript("running");
                child.sleep(Duration.ofDays(1));
            }
            finally {
                runScript("stopping");
            }
        }

        private void runScript(String phase) {
            if (!this.child.args().isEmpty()) {
                outcomes.put(this.child.key() + " " + phase, receive(this.child.args()));
            }
        }

        @Override
        public String receive(String script) {
            return relay(script);
        }

        @Override
        public String relay(String script) {
            executed.add(this.child.key() + " " + script);
            String[] words = script.split(" ", 2);
            String[] step = words[0].split(":");
            try {
                return execute(step[0], step[step.length - 1], words[words.length - 1]);
            }
            catch (Exception ex) {
                return NestedExceptionUtils.getMostSpecificCause(ex).toString();
            }
        }

        private String execute(String verb, String id, String rest) throws Exception {
            return switch (verb) {
                case "client" -> this.hub.client(RelayApi.class, id, HOUR).relay(rest);
                case "join" -> this.hub.ask(id, rest, String.class, HOUR).join();
                case "derived" ->
                    this.hub.ask(id, rest, String.class, HOUR).thenApply(String::strip).get(1, TimeUnit.HOURS);
                case "all" -> this.hub.askAll(id, rest, String.class, HOUR).values().iterator().next().join();
                case "stop" -> this.hub.stop(id).join().toString();
                case "tell" -> {
                    this.hub.tell(id, rest);
                    Thread.sleep(400);
                    yield "told";
                }
                case "slow" -> {
                    Thread.sleep(400);
                    yield rest;
                }
                case "meet" -> {
                    bothBusy.await();
                    yield relay(rest);
                }
                default -> verb;
            };
        }

    }

    @Concurrent
    @HubProcess("concurrent-relay")
    static class ConcurrentRelay extends Relay {

        ConcurrentRelay(ProcessHubTemplate hub, ChildContext<String> child) {
            super(hub, child);
        }

    }

}
