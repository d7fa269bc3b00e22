package io.processhub.examples.clients;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;

import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.FixedPlacement;
import io.processhub.support.LongRun;
import io.processhub.support.TestCluster;
import io.processhub.support.TestDatabase;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Callbacks of Paho and of the JDK's WebSocket, in members that fail for real. */
@Tag("calls")
@Tag("transactions")
@Tag("long")
@Tag("scaled")
class RealClientsJvmTest {

    private final TestDatabase database = TestDatabase.postgres();

    private final SingleConnectionDataSource connection = new SingleConnectionDataSource(this.database.url(), true);

    private final JdbcTemplate jdbc = new JdbcTemplate(this.connection);

    private final List<TestJvm> members = new ArrayList<>();

    private DatabaseEndpoint endpoint;

    private long published;

    @BeforeEach
    void createTables() throws IOException {
        this.endpoint = new DatabaseEndpoint(this.database.url());
        this.jdbc.execute("create table event (position serial primary key, number bigint, pid bigint, heap bigint)");
        this.jdbc.execute("create table account as select 0 as cents, false as started");
    }

    @AfterEach
    void stop() throws IOException {
        TestJvm.kill(this.members);
        this.endpoint.close();
        this.connection.close();
        this.database.close();
    }

    @ParameterizedTest
    @ValueSource(strings = { "device", "socket" })
    void noEventIsLostDoubledOrReordered(String type) throws Exception {
        try (Upstream upstream = upstreamOf(type)) {
            Callable<TestJvm> join = () -> start(type, upstream.url());
            join.call().awaitLog("Subscribed");
            publish(upstream, 50, 20, "fail");
            awaitEvents();

            join.call();
            busyHolder(upstream).terminate();
            awaitEvents();

            join.call();
            busyHolder(upstream).kill();
            awaitEvents();

            join.call();
            TestJvm frozen = busyHolder(upstream);
            frozen.pause();
            publish(upstream, 1, 1, "");
            awaitEvents();
            publish(upstream, 300, 1, "");
            frozen.resume();
            awaitEvents();

            this.endpoint.delayResponses(Duration.ofMillis(200));
            publish(upstream, 8, 5, "fail");
            awaitEvents();
            this.endpoint.delayResponses(Duration.ZERO);

            assertThat(this.jdbc.queryForList("select number from event order by position", Long.class))
                .isEqualTo(LongStream.rangeClosed(1, this.published).boxed().toList());
            assertThat(value("select count(distinct pid) from event")).isEqualTo(4);
        }
    }

    /** Only the long form waits until the whole burst is stored. */
    @ParameterizedTest
    @ValueSource(strings = { "device", "socket" })
    void burstNeedsNoMemory(String type) throws Exception {
        try (Upstream upstream = upstreamOf(type)) {
            TestJvm member = start(type, upstream.url());
            member.awaitLog("Subscribed");
            publish(upstream, 1_000, 500, "measure");
            awaitEvents();
            long small = value("select max(heap) from event");

            this.jdbc.execute("begin; lock table event");
            publish(upstream, 100_000, LongRun.size(1_000, 10_000), "measure");
            this.jdbc.execute("commit");
            await().atMost(Duration.ofMinutes(10)).until(() -> stored() >= LongRun.size(4_000, 101_000));

            long large = value("select max(heap) from event");
            System.out.println("Heap with " + type + ": " + small + " and " + large + " bytes");
            // The burst has 12 MB of text.
            assertThat(large - small).isLessThan(3 << 20);
        }
    }

    @Test
    void frozenCallbackWithoutStateCannotCommitAfterTheTakeover() throws Exception {
        TestJvm first = start("adder", "none");
        first.awaitLog("The callback has read");
        first.pause();
        start("adder", "none");
        await().until(() -> value("select cents from account") == 100);

        first.standardInput().append('\n').flush();
        first.resume();
        first.awaitLog("The callback has ended");
        assertThat(value("select cents from account")).isEqualTo(100);
    }

    private static Upstream upstreamOf(String type) throws Exception {
        return type.equals("device") ? new Upstream.Broker("devices") : new Upstream.WebSocketServer();
    }

    private TestJvm start(String type, String url) throws IOException {
        TestJvm member = TestJvm.of(Devices.class)
            .start("spring.application.name=devices", "spring.main.web-application-type=none",
                    "spring.datasource.url=" + this.endpoint.url(), "processhub.durability.initialize-schema=always",
                    "processhub.cluster.bind-address=127.0.0.1", "processhub.cluster.port=" + FixedPlacement.ports(),
                    TestCluster.LONG_LEASE, "logging.level.io.processhub=info", "processhub.restart.backoff.max=500ms",
                    "processhub.children[0].id=c", "processhub.children[0].type=" + type,
                    "processhub.children[0].args.url=" + url);
        this.members.add(member);
        member.awaitLog("Started Devices");
        return member;
    }

    /** Return the member that is storing a new series of events. */
    private TestJvm busyHolder(Upstream upstream) throws Exception {
        long before = this.published;
        publish(upstream, 600, 1, "");
        await().pollInterval(Duration.ofMillis(5)).until(() -> stored() > before + 20);
        long pid = value("select pid from event order by position desc limit 1");
        return this.members.stream().filter((member) -> member.pid() == pid).findFirst().orElseThrow();
    }

    private void publish(Upstream upstream, int count, int period, String mark) throws Exception {
        for (int i = 1; i <= count; i++) {
            upstream.publish("%-120s".formatted(++this.published + " " + ((i % period == 0) ? mark : "")));
        }
    }

    private void awaitEvents() {
        await().until(() -> stored() == this.published);
    }

    private long stored() {
        return value("select coalesce((select number from event order by position desc limit 1), 0)");
    }

    private long value(String query) {
        return this.jdbc.queryForObject(query, Long.class);
    }

}
