package io.processhub.browser;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildMoveException;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Member;
import io.processhub.ProcessHubTemplate;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.support.FixedPlacement;
import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;
import io.processhub.support.Timings;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Freezes the JVM of one of three members, and checks what the dashboard then claims. */
@Tag("actuator")
@Tag("cluster")
@Tag("entities")
@Tag("long")
class DashboardSilentMemberJvmTest {

    private static final String HUB = "/actuator/processhub/shop";

    private static final int CHILDREN = 24;

    private final TestCluster cluster = new TestCluster();

    private final List<Shop> members = new ArrayList<>();

    private Server database;

    private TestJvm jvm;

    /** The member in that JVM. */
    private Member third;

    private Chromium browser;

    private BrowserPage page;

    @AfterEach
    void stop() {
        if (this.jvm != null) {
            this.jvm.kill();
        }
        if (this.browser != null) {
            this.browser.close();
        }
        this.members.parallelStream().forEach(Shop::close);
        if (this.database != null) {
            this.database.stop();
        }
    }

    /** Each strategy removes the member sooner or later, which must not hide it. */
    @ParameterizedTest
    @ValueSource(strings = { "divergence", "static-quorum", "dynamic-quorum", "majority-quorum", "database" })
    void overviewNamesTheSilentMemberUnderEveryStrategy(String strategy) throws Exception {
        start("processhub.partition-tolerance.strategy=" + strategy,
                "processhub.partition-tolerance.static-quorum.quorum-size=2",
                "processhub.partition-tolerance.dynamic-quorum.quorum-size=60",
                "processhub.partition-tolerance.majority-quorum.initial-cluster-size=3");

        freezeUntilNamed(strategy);

        this.page.awaitText("#attention", this.third.name() + " was lost");
        this.jvm.resume();
        this.page.awaitText("#attention", "Nothing needs attention");
    }

    /** Without a strategy, as in the sample, a silent member is never removed. */
    @Test
    void childrenOfTheSilentMemberAreUnknown() throws Exception {
        start();
        long held = hub().children().stream().filter(this::isOnThird).count();

        freezeUntilNamed("no strategy");

        assertThat(this.page.text("#attention")).contains("the state of its " + held + " children is unknown");
        assertThat(this.page.text("#states [data-state=UNREACHABLE]")).isEqualTo("Unknown" + held);
        assertThat(this.page.text("#states [data-state=RUNNING]")).isEqualTo("Running" + (CHILDREN - held));
        assertThat(this.page.count("#members tbody tr")).isEqualTo(3);
        assertThat(this.page.count("#members [aria-label$=\"" + this.third.name() + "\"]:is(button)")).isZero();
        assertThat(get(HUB + "/members")).containsOnlyOnce("UNREACHABLE");
        assertThat(get(HUB)).contains("\"unresponsive\":[\"" + this.third.id().value());
        assertThat(get("/actuator/health")).contains("\"unresponsiveMembers\":{\"" + this.third.name());
        DashboardRepairTest.inspect(this.page, "silent-member");

        this.jvm.resume();

        this.page.awaitText("#attention", "Nothing needs attention");
        assertThat(get("/actuator/health")).doesNotContain("unresponsiveMembers");
    }

    @Test
    void silenceIsDetectedOnTheApplicationsOwnHazelcast() throws Exception {
        start("shop.own-hazelcast=true", "processhub.durability.store=none",
                "processhub.partition-tolerance.strategy=divergence");

        freezeUntilNamed("the application's Hazelcast");

        assertThat(this.page.text("#attention")).contains("has not responded");
    }

    @Test
    void cordonAndDrainPromiseNothingForTheSilentMember() throws Exception {
        start();
        open("overview");
        this.page.tabTo("Cordon " + this.third.name());

        this.jvm.pause();
        this.page.press("Enter");

        this.page.awaitText("#toast", "may still take effect");
        assertThat(this.members.getFirst()
            .post(HUB + "/weight", "{\"member\":\"" + this.third.name() + "\",\"weight\":\"2\"}")).isEqualTo(504);
        this.page.activate("Drain " + this.members.getLast().hub().localMember().name());
        this.page.awaitText("dialog[open]",
                this.third.name() + " does not respond, so no child can move from or to it");
        this.page.press("Escape");

        this.jvm.resume();
        this.page.awaitText("#members", "Cordoned");
        this.page.activate("Drain " + this.third.name());
        this.page.awaitText("dialog[open]", "hands over");
        this.jvm.pause();
        this.page.awaitText("#attention", "is unreachable");
        this.page.activate("confirm");

        this.page.awaitText("dialog[open]", "The member does not respond, so it cannot hand over its children");
    }

    @Test
    void entityOnTheSilentMemberIsUnknown() throws Exception {
        start();
        String id = activateWalletOnThird();
        String key = "@entity/wallet/" + id;
        open("overview");
        int total = hub().children().size();
        this.page.awaitText("#totals", total + " children");

        this.jvm.pause();

        // The member has not been silent for long, so this lookup has to time out.
        assertThat(get(HUB + "/child?id=" + key)).contains("UNREACHABLE").doesNotContain("passivated");
        open("child?id=" + key);
        this.page.awaitText("#why", "It is unknown whether the entity is active");
        assertThat(this.page.text(".title .pill")).isEqualTo("Unknown");
        this.page.awaitText("#banner", this.third.name() + " is unreachable");
        DashboardRepairTest.inspect(this.page, "silent-entity");
        open("entity?type=wallet&id=" + id);
        this.page.awaitText("#details", "Unknown, because its member does not respond");
        assertThat(this.page.text(".title .pill")).isEqualTo("Unknown");
        assertThat(this.page.text("#last-move")).contains("Unknown");
        open("entities?prefix=" + id);
        this.page.awaitText("#entities tbody .pill", "Unknown");
        open("children?type=wallet");
        this.page.awaitText("#children", "The list lacks the active entities of " + this.third.name());
        open("overview");
        this.page.awaitText("#totals", total + " children");
        assertThat(get(HUB + "/progress?id=" + key)).contains(this.third.id().value());
        assertThat(this.members.getFirst().post(HUB + "/restart", "{\"id\":\"" + key + "\"}")).isEqualTo(503);
        assertThat(this.members.getFirst().post(HUB + "/delete-entity", "{\"type\":\"wallet\",\"id\":\"" + id + "\"}"))
            .isEqualTo(504);
    }

    @Test
    void moveAwayFromTheSilentMemberMayStillTakeEffect() throws Exception {
        start();
        List<String> held = hub().children().stream().filter(this::isOnThird).map((row) -> row.key().value()).toList();
        open("child?id=" + held.getFirst());
        this.page.activate("Move " + held.getFirst());
        this.page.awaitCount("dialog[open]", 1);

        this.jvm.pause();
        CompletableFuture<Void> move = hub().move(held.getLast(), hub().localMember().id());
        this.page.activate("confirm");

        this.page.awaitText("#toast", "may still take effect");
        assertThat(this.page.text("#toast")).doesNotContain("not moved");
        assertThat(this.page.text(".title .pill")).isEqualTo("Unknown");
        assertThat(this.page.text("#why")).contains("does not respond");
        assertThatThrownBy(move::join).hasCauseInstanceOf(ChildMoveException.class)
            .hasMessageContaining("may still take effect");
        this.page.activate("Restart " + held.getFirst());
        this.page.activate("confirm");
        this.page.awaitText("#toast",
                this.third.name() + " does not respond, so this takes effect there only once it does");

        this.jvm.resume();

        await().atMost(BrowserPage.TIMEOUT).until(() -> !isOnThird(hub().find(held.getLast()).orElseThrow()));
    }

    @Test
    void stoppedChildOfTheSilentMemberIsNotShownAsEnded() throws Exception {
        start();
        List<String> held = hub().children().stream().filter(this::isOnThird).map((row) -> row.key().value()).toList();
        freezeUntilNamed("no strategy");

        // Only some of these removals reach the registry without the silent member.
        held.forEach(hub()::stop);
        String id = await().atMost(BrowserPage.TIMEOUT)
            .until(() -> held.stream().filter((child) -> hub().find(child).isEmpty()).findFirst(), Optional::isPresent)
            .orElseThrow();

        open("child?id=" + id);
        this.page.awaitText("#why", "it is unknown whether it has ended");
        assertThat(this.page.text(".title .pill")).isEqualTo("Unknown");
        assertThat(this.members.getFirst().get(HUB + "/ended?id=" + id).statusCode()).isEqualTo(503);
        assertThat(get(HUB + "/children?state=unreachable")).contains('"' + id + '"');

        this.jvm.resume();

        this.page.awaitText("#ended", "Stopped by");
    }

    @Test
    void statesInTheSilentMembersMemoryAreUnavailable() throws Exception {
        start("processhub.durability.store=none");
        activateWalletOnThird();
        freezeUntilNamed("no database");

        open("entities");

        this.page.awaitText("#banner", "is waiting for " + this.third.name());
        assertThat(get(HUB + "/entities?type=wallet")).contains("in the memory of " + this.third.id().value())
            .doesNotContain("Exception");
    }

    private void freezeUntilNamed(String setup) throws IOException {
        open("overview");
        this.page.awaitText("#attention", "Nothing needs attention");
        this.jvm.pause();
        Instant frozen = Instant.now();
        this.page.awaitText("#attention", this.third.name());
        Timings.report("The overview names a frozen member: " + setup, Duration.between(frozen, Instant.now()),
                Duration.ofSeconds(15));
    }

    private void start(String... more) throws Exception {
        this.browser = Chromium.start();
        FixedPlacement.useSeed(1);
        this.database = Server.createTcpServer("-tcpPort", "0", "-ifNotExists").start();
        List<String> properties = List.of(TestCluster.merge(
                List.of(this.cluster.properties(TestCluster.PRODUCT_DEFAULTS, "processhub.cluster.join.mode=auto",
                        "processhub.hub-id=shop", "processhub.durability.store=jdbc",
                        "processhub.durability.initialize-schema=always", Shop.WRITABLE,
                        "management.endpoints.web.exposure.include=health,processhub",
                        "management.endpoint.health.show-details=always",
                        "management.endpoint.processhub.show-values=always",
                        "spring.main.sources=" + Beans.class.getName(), "shop.database=jdbc:h2:tcp://127.0.0.1:"
                                + this.database.getPort() + "/mem:" + this.cluster.name() + ";DB_CLOSE_DELAY=-1")),
                more));
        this.members.add(Shop.start(TestCluster.merge(properties)));
        this.members.add(Shop.start(TestCluster.merge(properties)));
        await().atMost(BrowserPage.TIMEOUT).until(() -> hub().members().size() == 2);
        this.jvm = TestJvm.of(ShopApplication.class).start(List.of(Shop.arguments(TestCluster.merge(properties))));
        await().atMost(BrowserPage.TIMEOUT)
            .until(() -> hub().members().stream().filter(Member::isUp).count() == 3 && hub().quorum().held());
        this.third = hub().members().getLast();
        hub().startAll(
                IntStream.range(0, CHILDREN).mapToObj((i) -> ChildSpec.of("feed-" + i, "price-feed", null)).toList())
            .join()
            .orThrow();
        await().atMost(BrowserPage.TIMEOUT).until(() -> get(HUB).contains("\"RUNNING\":" + CHILDREN));
        this.page = this.browser.page();
    }

    private String activateWalletOnThird() {
        return IntStream.range(0, 100).mapToObj("w%02d"::formatted).filter((id) -> {
            hub().entity(DashboardRepairTest.Wallet.class, id).deposit(1, id);
            return isOnThird(hub().find("@entity/wallet/" + id).orElseThrow());
        }).findFirst().orElseThrow();
    }

    private boolean isOnThird(ChildRecord row) {
        return row.claimOf(this.third.id()) != null;
    }

    private ProcessHubTemplate hub() {
        return this.members.getFirst().hub();
    }

    private String get(String path) throws IOException, InterruptedException {
        return this.members.getFirst().get(path).body();
    }

    private void open(String view) {
        this.page.open(this.members.getFirst().url(Shop.PAGE + "#/" + view));
    }

    @Configuration(proxyBeanMethods = false)
    @Import(DashboardRepairTest.WalletEntity.class)
    static class Beans {

        @Bean
        DataSource dataSource(Environment environment) {
            return new DriverManagerDataSource(environment.getRequiredProperty("shop.database"));
        }

        @Bean
        @ConditionalOnBooleanProperty("shop.own-hazelcast")
        HazelcastInstance hazelcast(Environment environment) {
            int port = environment.getRequiredProperty("processhub.cluster.port", Integer.class);
            Config config = new Config().setClusterName(environment.getRequiredProperty("processhub.cluster.name"))
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false");
            config.getNetworkConfig().setPort(port).getInterfaces().setEnabled(true).addInterface("127.0.0.1");
            config.getNetworkConfig().getJoin().getTcpIpConfig().setEnabled(true).addMember("127.0.0.1:" + port);
            HazelcastConfigs.complete(config);
            return Hazelcast.newHazelcastInstance(config);
        }

    }

}
