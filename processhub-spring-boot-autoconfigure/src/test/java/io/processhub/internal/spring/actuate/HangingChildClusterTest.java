package io.processhub.internal.spring.actuate;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Concurrent;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.core.status.BlockedCode;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a child that reads from a server that never responds. */
@Tag("actuator")
@Tag("calls")
@Tag("supervision")
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class HangingChildClusterTest {

    private static final Duration HOUR = Duration.ofHours(1);

    private static final int KB = 1024;

    private final SilentServer server = new SilentServer();

    private final ApplicationContextRunner runner = TestApplications.runner("processhub.calls.blocked-after=500ms")
        .withUserConfiguration(Client.class, ConcurrentClient.class)
        .withBean(SilentServer.class, () -> this.server);

    HangingChildClusterTest() throws IOException {
    }

    @AfterEach
    void release() throws IOException {
        this.server.release();
    }

    private static ProcessHubTemplate start(ApplicationContext context, String type, String hangIn, String... ids) {
        ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
        for (String id : ids) {
            hub.start(ChildSpec.of(id, type, hangIn)).join().orThrow();
        }
        return hub;
    }

    private static List<BlockedCode> blocked(ApplicationContext context) {
        return HubOverview.of(OperatedHub.of(context.getBean(HubParts.class), null)).blocked();
    }

    @Test
    void blockedCallIsReportedWithStackInLogHealthAndEndpointUntilItReturns(CapturedOutput output) {
        this.runner.run((context) -> {
            CompletableFuture<String> call = start(context, "client", "", "a").ask("a", "hang", String.class, HOUR);
            await().untilAsserted(() -> assertThat(output).contains("Child a has been blocked for", "in receive",
                    "SilentServer.read"));
            assertThat(blocked(context)).singleElement().satisfies((code) -> {
                assertThat(code.child()).isEqualTo("a");
                assertThat(code.stack()).contains("SilentServer.read");
            });
            assertThat(HubHealthIndicator.detailsOf(context.getBean(LocalHub.class)).get("blocked")).asString()
                .contains("count=1", "SilentServer.read");
            assertThat(call).isNotDone();

            this.server.release();
            assertThat(call).succeedsWithin(TestApplications.LONG);
            await().until(() -> blocked(context).isEmpty());
        });
    }

    @ParameterizedTest
    @CsvSource({ "interrupt, 1", "restart, 2" })
    void blockedCallIsInterruptedOrChildIsRestarted(String action, int instances) {
        this.runner.withPropertyValues("processhub.calls.on-blocked=" + action).run((context) -> {
            ProcessHubTemplate hub = start(context, "client", "", "a");
            CompletableFuture<String> hanging = hub.ask("a", "hang", String.class, HOUR);
            assertThat(hanging).failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withCauseInstanceOf(ChildCallException.class)
                .withMessageContaining("processhub.calls.on-blocked");
            await().until(() -> this.server.clients.get() == instances);
            assertThat(hub.ask("a", "next", String.class).join()).isEqualTo("done");
            assertThat(this.server.clients).hasValue(instances);
        });
    }

    @ParameterizedTest
    @CsvSource({ "constructor, its initialization", "destroy, its destroy methods" })
    void lifecycleCallbacksAreReportedToo(String hangIn, String operation) {
        this.runner.run((context) -> {
            ProcessHubTemplate hub = start(context, "client", hangIn, "a");
            if (hangIn.equals("destroy")) {
                hub.tell("a", "ready?").join();
                hub.stop("a");
            }
            await().untilAsserted(
                    () -> assertThat(blocked(context)).extracting(BlockedCode::operation).containsExactly(operation));
            this.server.release();
        });
    }

    @Test
    void expiredCallsAreReleasedAlthoughNoMoreArrive() {
        this.runner.run((context) -> {
            ProcessHubTemplate hub = start(context, "client", "", "a");
            hub.ask("a", "hang", String.class, HOUR);
            WeakReference<String> message = sendLargeMessage(hub);
            await().pollInterval(Duration.ofMillis(500)).until(() -> {
                System.gc();
                return message.refersTo(null);
            });
            this.server.release();
        });
    }

    private static WeakReference<String> sendLargeMessage(ProcessHubTemplate hub) {
        String message = "x".repeat(64 * KB);
        hub.ask("a", message, String.class, Duration.ofMillis(200));
        return new WeakReference<>(message);
    }

    @ParameterizedTest
    @ValueSource(strings = { "client", "concurrent-client" })
    void queuedBytesPerChildAreBoundedAndReleased(String type) {
        this.runner.withPropertyValues("processhub.calls.max-queued-size-per-child=200KB").run((context) -> {
            ProcessHubTemplate hub = start(context, type, "", "a", "healthy");
            hub.tell("a", "ready?").join();
            List<CompletableFuture<String>> calls = flood(hub, "a", 10);
            assertThat(calls.getLast()).failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withMessageContaining("max-queued-size-per-child");
            assertThat(hub.ask("healthy", "x".repeat(300 * KB), String.class).join()).isEqualTo("done");

            this.server.release();
            assertThat(calls.subList(0, 3)).map(CompletableFuture::join).containsOnly("done");
            await().untilAsserted(() -> assertThat(flood(hub, "a", 3))
                .allSatisfy((call) -> assertThat(call).succeedsWithin(TestApplications.LONG)));
        });
    }

    @Test
    void queuedBytesPerMemberAreBoundedButIdleChildrenStillRespond() {
        this.runner
            .withPropertyValues("processhub.calls.max-queued-size=1MB",
                    "processhub.calls.max-queued-size-per-child=1MB")
            .run((first) -> {
                ProcessHubTemplate hub = start(first, "client", "", "a", "b", "c", "d", "healthy");
                List<CompletableFuture<String>> calls = new ArrayList<>();
                List.of("a", "b", "c", "d").forEach((id) -> calls.addAll(flood(hub, id, 6)));
                assertThat(calls.getLast()).failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withMessageContaining("reached processhub.calls.max-queued-size");
                assertThat(hub.ask("healthy", "x".repeat(64 * KB), String.class).join()).isEqualTo("done");
                this.server.release();
            });
    }

    private static List<CompletableFuture<String>> flood(ProcessHubTemplate hub, String id, int count) {
        return IntStream.range(0, count)
            .mapToObj((_) -> hub.ask(id, "hang" + "x".repeat(64 * KB), String.class, HOUR))
            .toList();
    }

    static final class SilentServer {

        private final ServerSocket socket = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());

        private final AtomicInteger clients = new AtomicInteger();

        SilentServer() throws IOException {
        }

        /** Block until the server is released or the thread is interrupted. */
        void read() throws IOException {
            try (Socket connection = new Socket(this.socket.getInetAddress(), this.socket.getLocalPort())) {
                connection.getInputStream().read();
            }
            catch (IOException ex) {
                if (!this.socket.isClosed()) {
                    throw ex;
                }
            }
        }

        void release() throws IOException {
            this.socket.close();
        }

    }

    @HubProcess("client")
    static class Client implements ChildProcess<String>, MessageReceiver<String>, DisposableBean {

        private final SilentServer server;

        private final String hangIn;

        Client(SilentServer server, ChildContext<String> child) throws IOException {
            this.server = server;
            this.hangIn = child.args();
            server.clients.incrementAndGet();
            if (this.hangIn.equals("constructor")) {
                server.read();
            }
        }

        @Override
        public void run(ChildContext<String> child) throws InterruptedException {
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public String receive(String message) throws IOException {
            if (message.startsWith("hang")) {
                this.server.read();
            }
            return "done";
        }

        @Override
        public void destroy() throws IOException {
            if (this.hangIn.equals("destroy")) {
                this.server.read();
            }
        }

    }

    @Concurrent
    @HubProcess("concurrent-client")
    static class ConcurrentClient extends Client {

        ConcurrentClient(SilentServer server, ChildContext<String> child) throws IOException {
            super(server, child);
        }

    }

}
