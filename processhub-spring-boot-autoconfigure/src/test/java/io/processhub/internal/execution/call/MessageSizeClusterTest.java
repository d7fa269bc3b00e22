package io.processhub.internal.execution.call;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildError;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.SleepingChild;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests the message size limit on two members in this JVM. */
@Tag("calls")
class MessageSizeClusterTest {

    private static final String LIMIT = " bytes (expected: at most 2048, which is processhub.max-message-size)";

    private static final String LARGE = "ü".repeat(1_500);

    @AutoClose
    private static ClusterTestKit cluster;

    @BeforeAll
    static void start() {
        cluster = TestApplications.kit(TestApplications.Plain.class, Echo.class, Named.class)
            .properties("processhub.max-message-size=2KB")
            .start(2);
        cluster.hub().start(ChildSpec.of("echo", Echo.class)).join().orThrow();
        cluster.awaitRunning("echo");
    }

    @Test
    void oversizedCallIsRejectedOnEveryMemberAndNextCallSucceeds() {
        for (TestMember member : cluster.members()) {
            EchoApi echo = member.hub().client(EchoApi.class, "echo");
            assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> echo.count(List.of(LARGE)))
                .withMessage("child 'echo': the arguments cannot be sent as JSON: the JSON is too large: 3006" + LIMIT)
                .satisfies((ex) -> assertThat(ex.reason()).isEqualTo(ChildCallException.Reason.NOT_SERIALIZABLE));
            assertThat(echo.count(List.of("small"))).isEqualTo(1);
        }
    }

    @Test
    void oversizedStringIsRejectedInRemoteCall() {
        TestMember far = cluster.members()
            .stream()
            .filter((member) -> member != cluster.awaitRunning("echo"))
            .findFirst()
            .orElseThrow();
        EchoApi echo = far.hub().client(EchoApi.class, "echo");
        assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> echo.length(LARGE))
            .withMessageContaining("3004" + LIMIT);
        assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> echo.text(3_000))
            .withMessage("child 'echo': the reply cannot be sent as JSON: the JSON is too large: 3002" + LIMIT);
        assertThat(echo.text(3)).isEqualTo("xxx");
    }

    @Test
    void onlyTheCallWithTheLargeReplyFails() {
        for (TestMember member : cluster.members()) {
            EchoApi echo = member.hub().client(EchoApi.class, "echo");
            assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> echo.lines(3_000))
                .withMessageContaining("the reply cannot be sent as JSON: ")
                .withMessageContaining(LIMIT);
            assertThat(echo.lines(2)).hasSize(2);
        }
    }

    @Test
    void oversizedArgumentsAreRejectedAtStart() {
        ProcessHubTemplate hub = cluster.hub();
        assertThat(hub.start(ChildSpec.of("large", Named.class, new Named.Args(LARGE))).join().errors())
            .extracting(ChildError::message)
            .singleElement()
            .asString()
            .endsWith("3011" + LIMIT);
        hub.start(ChildSpec.of("small", Named.class, new Named.Args("small"))).join().orThrow();
    }

    interface EchoApi {

        int count(List<String> lines);

        int length(String text);

        String text(int length);

        List<String> lines(int count);

    }

    /** Returns replies of the requested size. */
    @HubProcess("echo")
    static class Echo extends SleepingChild implements EchoApi {

        @Override
        public int count(List<String> lines) {
            return lines.size();
        }

        @Override
        public int length(String text) {
            return text.length();
        }

        @Override
        public String text(int length) {
            return "x".repeat(length);
        }

        @Override
        public List<String> lines(int count) {
            return "x\n".repeat(count).lines().toList();
        }

    }

    @HubProcess("named")
    static class Named implements ChildProcess<Named.Args> {

        record Args(String name) {
        }

        @Override
        public void run(ChildContext<Args> child) throws InterruptedException {
            child.sleep(Duration.ofDays(1));
        }

    }

}
