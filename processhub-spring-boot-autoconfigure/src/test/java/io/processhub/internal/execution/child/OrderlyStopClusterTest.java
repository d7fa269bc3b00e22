package io.processhub.internal.execution.child;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

import com.hazelcast.core.HazelcastInstance;
import com.zaxxer.hikari.HikariDataSource;
import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.Hub;
import io.processhub.support.TestApplications;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests when a stop interrupts a child. Children have a grace period of one hour, so a
 * test that waits for it by mistake fails.
 */
@Tag("supervision")
@Tag("handover")
class OrderlyStopClusterTest {

    private static final Duration WAIT = Duration.ofSeconds(20);

    private static final Duration SLOW_CLEANUP = Duration.ofMillis(300);

    private static final Map<String, Script> scripts = new ConcurrentHashMap<>();

    @AutoClose
    private static final TestApplications shared = new TestApplications();

    private static ConfigurableApplicationContext context;

    private static ProcessHubTemplate hub;

    @BeforeAll
    static void startMember() {
        context = shared.start(Application.class);
        hub = context.getBean(ProcessHubTemplate.class);
    }

    @ParameterizedTest
    @ValueSource(strings = { "stop", "restart", "update" })
    void ioInProgressAndInAFinallyBlockFinishes(String operation) throws Exception {
        assertIoFinishes(hub, operation, () -> {
            switch (operation) {
                case "stop" -> hub.stop(operation);
                case "restart" -> context.getBean(Hub.class).restart(ChildKey.of(operation));
                default -> hub.update(ChildSpec.of(operation, Scripted.class, 2).shutdown(Duration.ofHours(1)));
            }
        });
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(strings = { "cold-swap", "hot-swap" })
    void ioInProgressFinishesBeforeAMove(String strategy) throws Exception {
        try (TestApplications members = new TestApplications()) {
            ConfigurableApplicationContext first = members.start(Application.class,
                    "processhub.migration.strategy=" + strategy);
            Hub leaving = first.getBean(Hub.class);
            assertIoFinishes(first.getBean(ProcessHubTemplate.class), strategy, () -> {
                leaving.pauseMoves(true);
                members.start(Application.class, "processhub.migration.strategy=" + strategy);
                await().until(() -> leaving.members().stream().filter((m) -> m.isUp()).count() == 2);
                leaving.drain();
            });
        }
    }

    private static void assertIoFinishes(ProcessHubTemplate hub, String id, Runnable operation) throws Exception {
        try (Server server = new Server()) {
            Script script = start(hub, id, Duration.ofHours(1), (_) -> {
                try {
                    server.request();
                }
                finally {
                    server.request();
                }
            });
            try (Socket first = server.accept()) {
                operation.run();
                script.awaitStopRequest();
                first.getOutputStream().write(1);
                try (Socket second = server.accept()) {
                    second.getOutputStream().write(1);
                    assertThat(script.outcome).succeedsWithin(WAIT).isEqualTo("returned");
                }
            }
        }
    }

    @Test
    void anHttpRequestInProgressFinishes() throws Exception {
        try (Server server = new Server(); HttpClient client = HttpClient.newHttpClient()) {
            URI uri = URI.create("http://127.0.0.1:" + server.socket.getLocalPort());
            Script script = start(hub, "http", Duration.ofHours(1),
                    (_) -> client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding()));
            try (Socket request = server.accept()) {
                stopAndAwaitCheck(script, "http");
                request.getOutputStream().write("HTTP/1.1 204 No Content\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                assertThat(script.outcome).succeedsWithin(WAIT).isEqualTo("returned");
            }
        }
    }

    @Test
    @SuppressWarnings("LockNotBeforeTry")
    void aWaitForAPooledConnectionOrALockFinishes() throws Exception {
        try (HikariDataSource pool = new HikariDataSource(); Server server = new Server()) {
            pool.setJdbcUrl("jdbc:h2:mem:");
            pool.setMaximumPoolSize(1);
            ReentrantLock lock = new ReentrantLock();
            Script borrower;
            Script locker;
            lock.lock();
            try (Connection _ = pool.getConnection()) {
                borrower = start(hub, "pool", Duration.ofHours(1), (_) -> pool.getConnection().close());
                locker = start(hub, "lock", Duration.ofHours(1), (_) -> {
                    lock.lock();
                    server.request();
                });
                stopAndAwaitCheck(borrower, "pool");
                stopAndAwaitCheck(locker, "lock");
            }
            finally {
                lock.unlock();
            }
            assertThat(borrower.outcome).succeedsWithin(WAIT).isEqualTo("returned");
            try (Socket request = server.accept()) {
                request.getOutputStream().write(1);
                assertThat(locker.outcome).succeedsWithin(WAIT).isEqualTo("returned");
            }
        }
    }

    /**
     * Stop the child and wait until the hub has checked it, which is certain once the hub
     * has interrupted an idle child that was stopped later.
     */
    private static void stopAndAwaitCheck(Script script, String id) {
        hub.stop(id);
        script.awaitStopRequest();
        start(hub, id + "-idle", Duration.ofHours(1), (_) -> new CountDownLatch(1).await());
        assertThat(hub.stop(id + "-idle")).succeedsWithin(WAIT);
    }

    @ParameterizedTest
    @ValueSource(strings = { "child.sleep", "Thread.sleep", "queue", "latch", "future", "monitor", "accept" })
    void anIdleChildIsInterruptedAtOnce(String wait) {
        Script script = start(hub, wait, Duration.ofHours(1), (child) -> idle(wait, child));
        hub.stop(wait);
        assertThat(script.outcome).succeedsWithin(WAIT).isNotEqualTo("returned");
    }

    private static void idle(String wait, ChildContext<Integer> child) throws Exception {
        switch (wait) {
            case "child.sleep" -> child.sleep(Duration.ofHours(1));
            case "Thread.sleep" -> Thread.sleep(Duration.ofHours(1));
            case "queue" -> new LinkedBlockingQueue<>().take();
            case "latch" -> new CountDownLatch(1).await();
            case "future" -> new CompletableFuture<>().get();
            case "monitor" -> {
                synchronized (child) {
                    while (true) {
                        child.wait();
                    }
                }
            }
            default -> {
                try (Server server = new Server()) {
                    server.socket.setSoTimeout(0);
                    server.accept().close();
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void aSocketThatNeverRespondsIsInterruptedEventually(boolean inFinally) throws Exception {
        try (Server server = new Server()) {
            Script script = start(hub, "silent-" + inFinally, Duration.ofMillis(600), (child) -> {
                try {
                    child.sleep(Duration.ofHours(inFinally ? 1 : 0));
                }
                finally {
                    server.request();
                }
            });
            hub.stop("silent-" + inFinally);
            assertThat(script.outcome).succeedsWithin(WAIT).isEqualTo("SocketException");
        }
    }

    @Tag("extended")
    @Test
    void aLostLeaseInterruptsIoAtOnceEvenDuringAnOrderlyStop() throws Exception {
        String[] properties = { "processhub.partition-tolerance.strategy=static-quorum",
                "processhub.partition-tolerance.static-quorum.quorum-size=2", "processhub.lease-duration=1s" };
        try (TestApplications members = new TestApplications(); Server server = new Server()) {
            ConfigurableApplicationContext first = members.start(Application.class, properties);
            ConfigurableApplicationContext second = members.start(Application.class, properties);
            ProcessHubTemplate staying = first.getBean(ProcessHubTemplate.class);
            second.getBean(Hub.class).cordon(true);
            await().until(() -> staying.quorum().held() && staying.members().stream().anyMatch((m) -> !m.isUp()));
            Script running = start(staying, "running", Duration.ofHours(1), (_) -> server.request());
            Script stopping = start(staying, "stopping", Duration.ofHours(1), (_) -> server.request());
            staying.stop("stopping");
            stopping.awaitStopRequest();
            second.getBean(HazelcastInstance.class).getLifecycleService().terminate();
            assertThat(running.outcome).succeedsWithin(WAIT).isEqualTo("SocketException");
            assertThat(stopping.outcome).succeedsWithin(WAIT).isEqualTo("SocketException");
            members.killAll();
        }
    }

    @Test
    @Tag("extended")
    void theRestartAfterABlockedCallInterruptsIoAtOnce() throws Exception {
        try (TestApplications members = new TestApplications(); Server server = new Server()) {
            ProcessHubTemplate member = members.startHub(Application.class, "processhub.calls.blocked-after=100ms",
                    "processhub.calls.on-blocked=restart");
            Script script = start(member, "blocked", Duration.ofHours(1), (_) -> server.request());
            script.calls.add((_) -> new CountDownLatch(1).await());
            member.ask("blocked", "go", String.class);
            assertThat(script.outcome).succeedsWithin(WAIT).isEqualTo("SocketException");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = { "run", "call", "finally", "during close" })
    @Tag("extended")
    void aChildMayCloseItsOwnContext(String where) {
        ConfigurableApplicationContext own = new TestApplications().start(Application.class,
                "processhub.shutdown-timeout=40s");
        ProcessHubTemplate member = own.getBean(ProcessHubTemplate.class);
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        Action close = (_) -> {
            own.close();
            closed.complete(true);
        };
        Script script = start(member, "close " + where, Duration.ofHours(1), (child) -> {
            try {
                child.sleep(Duration.ofHours(where.equals("run") ? 0 : 1));
            }
            finally {
                if (where.equals("finally")) {
                    child.sleep(SLOW_CLEANUP);
                }
                if (!where.equals("call")) {
                    close.run(child);
                }
            }
        });
        script.calls.add(close);
        switch (where) {
            case "call" -> member.ask("close call", "go", String.class);
            case "finally" -> member.stop("close finally");
            case "during close" -> Thread.ofPlatform().daemon().start(own::close);
            default -> {
            }
        }
        assertThat(closed).succeedsWithin(WAIT);
    }

    private static Script start(ProcessHubTemplate hub, String id, Duration shutdown, Action action) {
        Script script = new Script(action);
        scripts.put(id, script);
        hub.start(ChildSpec.of(id, Scripted.class, 1).shutdown(shutdown)).join().orThrow();
        assertThat(script.child).succeedsWithin(WAIT);
        return script;
    }

    interface Action {

        void run(ChildContext<Integer> child) throws Exception;

    }

    /** The behavior and outcome of a child's first incarnation. */
    private static final class Script {

        final CompletableFuture<ChildContext<Integer>> child = new CompletableFuture<>();

        final CompletableFuture<String> outcome = new CompletableFuture<>();

        final BlockingQueue<Action> calls = new LinkedBlockingQueue<>();

        final Action action;

        Script(Action action) {
            this.action = action;
        }

        void awaitStopRequest() {
            await().pollInterval(10, TimeUnit.MILLISECONDS).until(() -> !this.child.join().isActive());
        }

    }

    private static final class Server implements AutoCloseable {

        final ServerSocket socket = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());

        Server() throws IOException {
            this.socket.setSoTimeout((int) WAIT.toMillis());
        }

        /** Connect and wait for one byte. */
        void request() throws IOException {
            try (Socket client = new Socket(this.socket.getInetAddress(), this.socket.getLocalPort())) {
                assertThat(client.getInputStream().read()).isEqualTo(1);
            }
        }

        Socket accept() throws IOException {
            return this.socket.accept();
        }

        @Override
        public void close() throws IOException {
            this.socket.close();
        }

    }

    @HubProcess("scripted")
    static class Scripted implements ChildProcess<Integer>, MessageReceiver<String>, Handover<Integer> {

        private volatile @Nullable Script script;

        @Override
        public void run(ChildContext<Integer> child) throws InterruptedException {
            Script own = scripts.remove(child.key().value());
            if (own != null) {
                this.script = own;
                own.child.complete(child);
                try {
                    own.action.run(child);
                    own.outcome.complete("returned");
                }
                catch (Exception ex) {
                    own.outcome.complete(ex.getClass().getSimpleName());
                }
            }
            while (child.isActive()) {
                child.sleep(Duration.ofHours(1));
            }
        }

        @Override
        public Object receive(String message) throws Exception {
            Script own = this.script;
            if (own != null) {
                own.calls.take().run(own.child.join());
            }
            return "done";
        }

        @Override
        public Integer exportState() {
            return 0;
        }

        @Override
        public void importState(Integer state) {
        }

    }

    @PlainApplication
    @Import(Scripted.class)
    static class Application {

    }

}
