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
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.Role;
import io.processhub.State;
import io.processhub.support.CommandServer;
import io.processhub.support.JvmCluster;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TestDatabase;
import io.processhub.support.Timings;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionOperations;

import static io.processhub.support.JvmCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Replaces the member JVMs of a cluster with the preset, while each of its connections
 * has a standby. The members log to {@code target/standby-deployment}.
 */
@Tag("replicas")
@Tag("upgrades")
@Tag("long")
class StandbyDeploymentJvmTest {

    private static final int CHILDREN = 300;

    private static final int MEMBERS = 3;

    private static final long MOST_PER_MEMBER = CHILDREN * 14 / 10 / MEMBERS;

    /** Outlasts the time for which a standby must run before it receives the role. */
    private static final Duration QUIET = Duration.ofSeconds(12);

    @AutoClose
    private final TestDatabase database = TestDatabase.postgres();

    @AutoClose
    private final ItemUpstream upstream = new ItemUpstream(Duration.ofSeconds(3));

    private final List<String> properties = List.of("processhub.preset=database",
            "processhub.cluster.bind-address=127.0.0.1", TestCluster.LONG_LEASE, "spring.application.name=feeds",
            "test.database=" + this.database.url(), "test.upstream=" + this.upstream.port());

    /**
     * The number of members that have been started. Each takes the next of four ports.
     */
    private int started;

    StandbyDeploymentJvmTest() throws IOException {
    }

    @Test
    void activeReplicasAreBalancedAfterADeploymentAndAfterAKill() throws IOException {
        try (JvmCluster cluster = cluster("versions")) {
            start(cluster, 2);

            int before = this.upstream.accepted.get();
            deploy(cluster, 2);
            awaitBalance("a deployment");
            int reconnections = this.upstream.accepted.get() - before;
            Timings.report("Reconnections per child in a deployment", (double) reconnections / CHILDREN, 2, "times");
            // The role passes to the standby, and then to the leaving member's successor.
            assertThat(reconnections).isBetween(CHILDREN, 2 * CHILDREN);

            cluster.kill(oldest());
            eventually().untilAsserted(() -> assertConnected(MEMBERS - 1));
            join(cluster, 2);
            awaitBalance("a kill");

            assertEachItemIsStoredOnce();
        }
    }

    @Test
    @Tag("weekly")
    void deploymentAndRollbackLoseNoItem() throws IOException {
        try (JvmCluster cluster = cluster("rollback")) {
            start(cluster, 2);
            deploy(cluster, 2);
            awaitBalance("a deployment");
            deploy(cluster, 1);
            assertEachItemIsStoredOnce();
        }
    }

    /** The two remaining standbys of a child must agree on which of them is promoted. */
    @Test
    @Tag("weekly")
    void boundedLoadPromotesOneOfTwoStandbys() throws IOException {
        try (JvmCluster cluster = cluster("bounded-load", "processhub.distribution.strategy=bounded-load",
                "processhub.distribution.bounded-load.epsilon=0.01")) {
            start(cluster, 3);
            eventually().until(() -> cluster.ask(0, "replicas") == 3 * CHILDREN);

            cluster.kill(2);

            await().untilAsserted(() -> assertConnected(MEMBERS - 1));
            assertEachItemIsStoredOnce();
        }
    }

    private JvmCluster cluster(String name, String... more) throws IOException {
        return new JvmCluster("standby-deployment/" + name, Feed.class, MEMBERS + 1, List.of(),
                List.of(TestCluster.merge(this.properties, more)));
    }

    private void start(JvmCluster cluster, int replicas) throws IOException {
        this.database.jdbc().execute("create table item (client text, number bigint)");
        while (this.started < MEMBERS) {
            join(cluster, 1);
        }
        assertThat(cluster.sendAndWait(0, "start " + replicas)).isEqualTo("ok");
        eventually().untilAsserted(() -> assertConnected(MEMBERS));
    }

    private void deploy(JvmCluster cluster, int version) throws IOException {
        for (int i = 0; i < MEMBERS; i++) {
            int old = oldest();
            join(cluster, version);
            cluster.stop(old);
        }
    }

    private int oldest() {
        return (this.started - MEMBERS) % (MEMBERS + 1);
    }

    private void join(JvmCluster cluster, int version) throws IOException {
        cluster.join(this.started % (MEMBERS + 1), "spring.application.version=" + version,
                "test.member=m" + this.started);
        this.started++;
    }

    private void assertConnected(int members) {
        Map<String, Long> connections = this.upstream.connectionsPerMember();
        assertThat(connections).hasSize(members);
        assertThat(connections.values().stream().mapToLong(Long::longValue).sum()).isEqualTo(CHILDREN);
    }

    /** Wait until the connections are balanced, and no longer move. */
    private void awaitBalance(String after) {
        int[] accepted = { -1 };
        eventually().during(QUIET).untilAsserted(() -> {
            int former = accepted[0];
            accepted[0] = this.upstream.accepted.get();
            assertConnected(MEMBERS);
            assertThat(this.upstream.connectionsPerMember().values()).allMatch((count) -> count <= MOST_PER_MEMBER);
            assertThat(accepted[0]).as("accepted connections").isEqualTo(former);
        });
        System.out.println("Connections after " + after + ": " + this.upstream.connectionsPerMember()
                + "; accepted so far: " + this.upstream.acceptedPerMember());
    }

    private void assertEachItemIsStoredOnce() {
        Map<String, Long> before = this.upstream.sent();
        eventually().untilAsserted(() -> assertThat(this.upstream.sent()).hasSize(CHILDREN)
            .allSatisfy((client, item) -> assertThat(item).isGreaterThan(before.get(client))));
        this.upstream.stopSending();
        assertThat(this.upstream.violations).isEmpty();
        eventually().pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            long sent = this.upstream.sent().values().stream().mapToLong(Long::longValue).sum();
            assertThat(this.database.jdbc()
                .queryForMap("select count(*) as stored, count(distinct (client, number)) as different from item")
                .values()).containsExactly(sent, sent);
            System.out.println(sent + " items were stored");
        });
    }

    @ImportAutoConfiguration({ JdbcTemplateAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class,
            TransactionAutoConfiguration.class })
    static class Jdbc {

    }

    /** Stores each item in one transaction with its cursor. */
    @HubProcess("feed")
    record Feed(State<Long> cursor, JdbcTemplate jdbc, TransactionOperations transactions,
            Environment environment) implements ChildProcess<Void> {

        public static void main(String[] arguments) throws IOException {
            CommandServer.run(
                    new SpringApplicationBuilder(TestApplications.Plain.class, TestApplications.Database.class,
                            Jdbc.class, Feed.class),
                    arguments, (words, context) -> execute(words, context.getBean(ProcessHubTemplate.class)));
        }

        private static String execute(String[] words, ProcessHubTemplate hub) {
            List<String> ids = IntStream.range(0, CHILDREN).mapToObj((i) -> "c" + i).toList();
            if (words[0].equals("replicas")) {
                return String.valueOf(ids.stream().mapToInt((id) -> hub.find(id).orElseThrow().claims().size()).sum());
            }
            int replicas = Integer.parseInt(words[1]);
            hub.startAll(ids.stream().map((id) -> ChildSpec.of(id, "feed", null).replicas(replicas)).toList())
                .join()
                .orThrow();
            return "ok";
        }

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            while (child.isActive()) {
                if (child.role() == Role.ACTIVE) {
                    receive(child);
                }
                child.sleep(Duration.ofMillis(200));
            }
        }

        private void receive(ChildContext<Void> child) throws IOException {
            String id = child.key().value();
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(),
                    this.environment.getRequiredProperty("test.upstream", Integer.class))) {
                socket.setSoTimeout(200);
                new DataOutputStream(socket.getOutputStream())
                    .writeUTF(id + " " + this.environment.getProperty("test.member") + " " + this.cursor.orElse(0L));
                DataInputStream items = new DataInputStream(socket.getInputStream());
                while (child.isActive() && child.role() == Role.ACTIVE) {
                    try {
                        store(id, items.readLong());
                    }
                    catch (SocketTimeoutException ex) {
                        // No item has arrived, so check the role again.
                    }
                }
            }
        }

        private void store(String id, long item) {
            this.transactions.executeWithoutResult((_) -> {
                this.jdbc.update("insert into item values (?, ?)", id, item);
                this.cursor.set(item);
            });
        }

    }

}
