package io.processhub.examples.connections;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.processhub.examples.clients.Upstream;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.FixedPlacement;
import io.processhub.support.TestCluster;
import io.processhub.support.TestDatabase;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** What the guide to connections promises, for six real clients that run side by side. */
@Tag("calls")
@Tag("transactions")
@Tag("handover")
@Tag("long")
class ConnectionContractJvmTest {

    private final TestDatabase database = TestDatabase.postgres();

    private final SingleConnectionDataSource connection = new SingleConnectionDataSource(this.database.url(), true);

    private final JdbcTemplate jdbc = new JdbcTemplate(this.connection);

    private final Map<String, Upstream> upstreams = new LinkedHashMap<>();

    private final List<TestJvm> members = new ArrayList<>();

    private DatabaseEndpoint endpoint;

    private long published;

    private int commands;

    @BeforeEach
    void createTable() throws IOException {
        this.endpoint = new DatabaseEndpoint(this.database.url());
        this.jdbc.execute("create table event (position serial primary key, feed text, number bigint, reading int)");
    }

    @AfterEach
    void stop() throws IOException {
        TestJvm.kill(this.members);
        for (Upstream upstream : this.upstreams.values()) {
            upstream.close();
        }
        this.endpoint.close();
        this.connection.close();
        this.database.close();
    }

    @Test
    void noEventIsLostDoubledOrReordered(@TempDir Path folder) throws Exception {
        this.upstreams.put("rabbitmq", new RabbitMqServer(folder));
        this.upstreams.put("paho", new Upstream.Broker("paho"));
        this.upstreams.put("hivemq", new Upstream.Broker("hivemq"));
        this.upstreams.put("grpc", new ReplayingServer.GrpcStream());
        this.upstreams.put("netty", new ReplayingServer.Lines());
        ReplayingServer.Exchange exchange = new ReplayingServer.Exchange();
        this.upstreams.put("quickfix", exchange);
        TestJvm first = join();
        first.awaitLog("Connected paho");
        first.awaitLog("Connected hivemq");
        publish(50);
        awaitEvents();
        TestJvm second = join();
        fetchChildren(second);

        execute(first, "order");
        for (TestJvm target : List.of(first, second, first)) {
            long fills = exchange.fills.get();
            await().until(() -> exchange.fills.get() > fills + 10);
            moveUnderLoad(target);
        }
        execute(first, "stop-ordering");
        awaitEvents();
        await().until(() -> exchange.reports.size() == this.published / 50);

        publish(2_000);
        fetchChildren(second);
        awaitEvents();
        assertOnlyPlannedMoves();

        publish(500);
        second.kill();
        awaitEvents();

        this.endpoint.delayResponses(Duration.ofMillis(200));
        publish(20);
        awaitEvents();
        this.endpoint.delayResponses(Duration.ZERO);

        join();
        publish(500);
        first.stop();
        awaitEvents();
        assertThat(first.log()).doesNotContain("could not be handed over", "is still running");

        List<Long> all = LongStream.rangeClosed(1, this.published).boxed().toList();
        assertThat(this.upstreams.keySet()).allSatisfy((feed) -> assertThat(
                this.jdbc.queryForList("select number from event where feed = ? order by position", Long.class, feed))
            .isEqualTo(all));
        assertThat(this.jdbc.queryForObject("select count(*) from event where reading < 0", Long.class))
            .isEqualTo(this.upstreams.size() * (this.published / 1000));
    }

    @Test
    void burstThroughAStageFitsIntoASmallHeap() throws IOException {
        TestJvm member = start(List.of("processhub.children[0].id=burst", "processhub.children[0].type=burst"));
        await().atMost(Duration.ofMinutes(10))
            .pollInterval(Duration.ofSeconds(1))
            .until(() -> !member.isAlive() || member.log().contains("Stored event")
                    || member.log().contains("Child burst failed"));
        assertThat(member.log()).contains("Stored event " + Connections.Burst.EVENTS + " in incarnation 1");
    }

    private void assertOnlyPlannedMoves() {
        assertThat(this.members)
            .allSatisfy(
                    (member) -> assertThat(
                            member.log()
                                .lines()
                                .filter((line) -> Stream.of("ERROR", "Exception in thread", " failed.",
                                        "is still running", "blocks the non-blocking")
                                    .anyMatch(line::contains)))
                        .isEmpty());
    }

    private void moveUnderLoad(TestJvm target) throws Exception {
        String executed = send(target, "fetch " + String.join(" ", this.upstreams.keySet()));
        await().pollInSameThread().pollInterval(Duration.ofMillis(100)).until(() -> {
            publish(5);
            return target.log().contains(executed);
        });
        publish(100);
    }

    private void fetchChildren(TestJvm target) throws IOException {
        execute(target, "fetch " + String.join(" ", this.upstreams.keySet()));
    }

    private void execute(TestJvm member, String command) throws IOException {
        member.awaitLog(send(member, command));
    }

    /** Send a command, and return what the member logs once it has been executed. */
    private String send(TestJvm member, String command) throws IOException {
        member.standardInput().append(++this.commands + " " + command + "\n").flush();
        return "Executed " + this.commands + ".";
    }

    private TestJvm join() throws Exception {
        List<String> children = new ArrayList<>();
        for (Map.Entry<String, Upstream> feed : this.upstreams.entrySet()) {
            String child = "processhub.children[" + children.size() / 4 + "].";
            children.addAll(List.of(child + "id=" + feed.getKey(),
                    child + "type=" + (feed.getKey().equals("quickfix") ? "trader" : "feed"),
                    child + "args.client=" + feed.getKey(), child + "args.url=" + feed.getValue().url()));
        }
        return start(children);
    }

    private TestJvm start(List<String> children) throws IOException {
        TestJvm member = TestJvm.of(Connections.class)
            .options("-Xmx256m", "-XX:+ExitOnOutOfMemoryError")
            .start(Stream.concat(children.stream(), Stream.of("spring.application.name=connections",
                    "spring.main.web-application-type=none", "spring.datasource.url=" + this.endpoint.url(),
                    "processhub.durability.initialize-schema=always", "processhub.cluster.bind-address=127.0.0.1",
                    "processhub.cluster.port=" + FixedPlacement.ports(), TestCluster.LONG_LEASE,
                    "logging.level.io.processhub=info", "logging.level.fix.messages=off"))
                .toArray(String[]::new));
        this.members.add(member);
        member.awaitLog("Started Connections");
        return member;
    }

    /** Every thousandth event can never be parsed. */
    private void publish(int count) throws Exception {
        for (int i = 0; i < count; i++) {
            String event = ++this.published + " " + ((this.published % 1000 == 0) ? "invalid" : i);
            for (Upstream upstream : this.upstreams.values()) {
                upstream.publish(event);
            }
        }
    }

    private void awaitEvents() {
        await().pollInterval(Duration.ofMillis(250))
            .untilAsserted(() -> assertThat(
                    this.jdbc.queryForList("select feed from event where number = ?", String.class, this.published))
                .containsExactlyInAnyOrderElementsOf(this.upstreams.keySet()));
    }

}
