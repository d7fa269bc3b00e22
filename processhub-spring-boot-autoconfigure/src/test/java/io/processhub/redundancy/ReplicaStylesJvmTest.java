package io.processhub.redundancy;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.Role;
import io.processhub.RoleAware;
import io.processhub.State;
import io.processhub.redundancy.RoleMovesClusterTest.Unused;
import io.processhub.support.CommandServer;
import io.processhub.support.JvmCluster;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TestDatabase;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.support.TransactionOperations;

import static io.processhub.support.JvmCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Moves the active role of children that differ in when they read their role, where they
 * keep their cursor, and which threads do their work. The members log to
 * {@code target/replica-styles}.
 */
@Tag("replicas")
@Tag("long")
class ReplicaStylesJvmTest {

    private static final List<Class<?>> STYLES = List.of(Waiting.class, Holding.class, Logging.class, Caching.class,
            Periodic.class, Notified.class, Threaded.class);

    private static final List<ChildSpec> CHILDREN = STYLES.stream()
        .map((style) -> style.getAnnotation(HubProcess.class).value())
        .flatMap((type) -> IntStream.range(0, 5).mapToObj((i) -> ChildSpec.of(type + i, type, null).replicas(2)))
        .toList();

    @AutoClose
    private final TestDatabase database = TestDatabase.postgres();

    @AutoClose
    private final ItemUpstream upstream = new ItemUpstream(Duration.ofMillis(300));

    ReplicaStylesJvmTest() throws IOException {
    }

    @Test
    void noStyleIsConnectedTwiceOrLosesACommit() throws IOException {
        this.database.jdbc().execute("create table item (client text, number bigint)");
        try (JvmCluster cluster = new JvmCluster("replica-styles", Items.class, 4, List.of(),
                List.of("processhub.preset=database", "processhub.cluster.bind-address=127.0.0.1",
                        TestCluster.LONG_LEASE, "spring.application.name=styles",
                        "test.database=" + this.database.url(), "test.upstream=" + this.upstream.port()))) {
            cluster.start(2);
            execute(cluster, "start");
            execute(cluster, "swap");
            execute(cluster, "swap");
            cluster.start(3);
            execute(cluster, "rebalance");
            eventually().untilAsserted(() -> assertConnected(3));
            cluster.start(4);
            eventually().untilAsserted(() -> assertConnected(4));
            execute(cluster, "swap");
            cluster.stop(1);
            awaitItems();
            cluster.kill(2);
            awaitItems();
            execute(cluster, "swap");
            this.upstream.stopSending();
            eventually().untilAsserted(() -> {
                long sent = this.upstream.sent().values().stream().mapToLong(Long::longValue).sum();
                assertThat(this.database.jdbc()
                    .queryForMap("select count(*) as stored, count(distinct (client, number)) as different from item")
                    .values()).containsExactly(sent, sent);
            });
        }
    }

    private void execute(JvmCluster cluster, String command) {
        // A swap is rejected until every child has its standby again.
        eventually().pollInterval(Duration.ofSeconds(1))
            .untilAsserted(() -> assertThat(cluster.sendAndWait(0, command)).isEqualTo("ok"));
        awaitItems();
    }

    private void assertConnected(int members) {
        assertThat(this.upstream.connectionsPerMember()).hasSize(members);
    }

    private void awaitItems() {
        Map<String, Long> before = this.upstream.sent();
        eventually().untilAsserted(() -> assertThat(this.upstream.sent()).hasSize(CHILDREN.size())
            .allSatisfy((client, item) -> assertThat(item).isGreaterThan(before.getOrDefault(client, 0L) + 3)));
        assertThat(this.upstream.violations).isEmpty();
    }

    /** The application's client of the upstream, and its table. */
    record Items(JdbcTemplate jdbc, TransactionOperations transactions, Environment environment) {

        public static void main(String[] arguments) throws IOException {
            CommandServer.run(
                    new SpringApplicationBuilder(TestApplications.Plain.class, TestApplications.Database.class,
                            StandbyDeploymentJvmTest.Jdbc.class, RoleMovesClusterTest.Scheduling.class, Items.class)
                        .sources(STYLES.toArray(Class<?>[]::new)),
                    arguments, (words, context) -> execute(words[0], context.getBean(ProcessHubTemplate.class)));
        }

        private static String execute(String command, ProcessHubTemplate hub) {
            switch (command) {
                case "start" -> hub.startAll(CHILDREN).join().orThrow();
                case "rebalance" -> hub.rebalance();
                default -> CHILDREN.stream()
                    .map((spec) -> moveToStandby(hub, spec.key().value()))
                    .toList()
                    .forEach(CompletableFuture::join);
            }
            return "ok";
        }

        private static CompletableFuture<Void> moveToStandby(ProcessHubTemplate hub, String id) {
            return hub.move(id,
                    hub.find(id)
                        .stream()
                        .flatMap((row) -> row.claims().stream())
                        .filter((claim) -> claim.role() == Role.PASSIVE)
                        .findFirst()
                        .orElseThrow()
                        .member());
        }

        long lastStored(ChildContext<?> child) {
            return Objects.requireNonNull(this.jdbc.queryForObject(
                    "select coalesce(max(number), 0) from item where client = ?", Long.class, child.key().value()));
        }

        Socket connect(ChildContext<?> child, long cursor) throws IOException {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(),
                    this.environment.getRequiredProperty("test.upstream", Integer.class));
            socket.setSoTimeout(100);
            new DataOutputStream(socket.getOutputStream())
                .writeUTF(child.key().value() + " " + child.member().address() + " " + cursor);
            return socket;
        }

        /** Store the next item with its cursor, unless none arrives soon. */
        void receive(ChildContext<?> child, Socket socket, LongConsumer cursor) throws IOException {
            try {
                long item = new DataInputStream(socket.getInputStream()).readLong();
                this.transactions.executeWithoutResult((_) -> {
                    this.jdbc.update("insert into item values (?, ?)", child.key().value(), item);
                    cursor.accept(item);
                });
            }
            catch (SocketTimeoutException ex) {
                // The caller checks whether it may continue.
            }
        }

        /** Receive on a platform thread, until the result is closed. */
        AutoCloseable listen(ChildContext<?> child) {
            CompletableFuture<Void> closed = new CompletableFuture<>();
            Thread thread = Thread.ofPlatform().start(() -> {
                try {
                    child.awaitActiveRole();
                    try (Socket socket = connect(child, lastStored(child))) {
                        while (!closed.isDone()) {
                            receive(child, socket, (_) -> {
                            });
                        }
                    }
                }
                catch (IOException | InterruptedException ex) {
                    LoggerFactory.getLogger(Items.class).info("{} stops listening: {}", child.key(), ex.toString());
                }
            });
            return () -> {
                closed.complete(null);
                thread.join();
            };
        }

    }

    /** Follows the manual, and reads its role once. */
    @HubProcess("waiting")
    record Waiting(State<Long> cursor, Items items) implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            child.awaitActiveRole();
            try (Socket socket = this.items.connect(child, this.cursor.orElse(0L))) {
                while (child.isActive()) {
                    this.items.receive(child, socket, this.cursor::set);
                }
            }
        }

    }

    /** Keeps reading its role, but holds its connection until it is destroyed. */
    @HubProcess("holding")
    static class Holding implements ChildProcess<Void>, DisposableBean {

        private final State<Long> cursor;

        private final Items items;

        private @Nullable Socket socket;

        Holding(State<Long> cursor, Items items) {
            this.cursor = cursor;
            this.items = items;
        }

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            while (child.isActive()) {
                if (child.role() == Role.ACTIVE) {
                    this.socket = (this.socket != null) ? this.socket
                            : this.items.connect(child, this.cursor.orElse(0L));
                    this.items.receive(child, this.socket, this.cursor::set);
                }
                child.sleep(Duration.ofMillis(20));
            }
        }

        @Override
        public void destroy() throws IOException {
            if (this.socket != null) {
                this.socket.close();
            }
        }

    }

    /** Reads its role only to log it, while another thread works. */
    @HubProcess("logging")
    record Logging(Items items) implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            try (var _ = this.items.listen(child)) {
                while (child.isActive()) {
                    LoggerFactory.getLogger(Logging.class).debug("{} is {}", child.key(), child.role());
                    child.sleep(Duration.ofMillis(200));
                }
            }
        }

    }

    /** Checks its role before each piece of work, and reads its state once. */
    @HubProcess("caching")
    static class Caching implements ChildProcess<Void> {

        private final State<Long> stored;

        private final Items items;

        private @Nullable Long cursor;

        Caching(State<Long> stored, Items items) {
            this.stored = stored;
            this.items = items;
        }

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            while (true) {
                child.awaitActiveRole();
                this.cursor = (this.cursor != null) ? this.cursor : this.stored.orElse(0L);
                try (Socket socket = this.items.connect(child, this.cursor)) {
                    while (child.isActive() && child.role() == Role.ACTIVE) {
                        this.items.receive(child, socket, (item) -> {
                            this.cursor = item;
                            this.stored.set(item);
                        });
                    }
                }
            }
        }

    }

    /** Has no {@code run} method, and never reads its role. */
    @HubProcess("periodic")
    static class Periodic implements Unused, DisposableBean {

        private final State<Long> cursor;

        private final Items items;

        private final ChildContext<Void> child;

        private @Nullable Socket socket;

        Periodic(State<Long> cursor, Items items, ChildContext<Void> child) {
            this.cursor = cursor;
            this.items = items;
            this.child = child;
        }

        @Scheduled(fixedDelay = 50)
        void poll() throws IOException {
            this.socket = (this.socket != null) ? this.socket : this.items.connect(this.child, this.cursor.orElse(0L));
            this.items.receive(this.child, this.socket, this.cursor::set);
        }

        @Override
        public void destroy() throws IOException {
            if (this.socket != null) {
                this.socket.close();
            }
        }

    }

    /** Starts and stops its work only in {@code onRole}. */
    @HubProcess("notified")
    static class Notified implements Unused, RoleAware {

        private final Items items;

        private final ChildContext<Void> child;

        private @Nullable AutoCloseable listener;

        Notified(Items items, ChildContext<Void> child) {
            this.items = items;
            this.child = child;
        }

        @Override
        public void onRole(Role role) throws Exception {
            if (role == Role.ACTIVE) {
                this.listener = this.items.listen(this.child);
            }
            else if (this.listener != null) {
                this.listener.close();
            }
        }

    }

    /** Has no {@code run} method, and its own thread waits for the role. */
    @HubProcess("threaded")
    static class Threaded implements Unused, ChildLifecycle {

        private final Items items;

        private final ChildContext<Void> child;

        private @Nullable AutoCloseable listener;

        Threaded(Items items, ChildContext<Void> child) {
            this.items = items;
            this.child = child;
        }

        @Override
        public void onActivate() {
            this.listener = this.items.listen(this.child);
        }

        @Override
        public void onDeactivate() throws Exception {
            Objects.requireNonNull(this.listener).close();
        }

    }

}
