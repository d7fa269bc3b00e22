package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.HubNotRunningException;
import io.processhub.ProcessHubTemplate;
import io.processhub.Role;
import io.processhub.Scope;
import io.processhub.distribution.BoundedLoad;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TwoHubsApplication;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests complete applications with several hubs, on loopback. */
@Tag("configuration")
@Tag("events")
class SeveralHubsContextClusterTest {

    private static final int CHILDREN = 60;

    private static final TwoHubsApplication.Room.Args SEATS = new TwoHubsApplication.Room.Args(4);

    @AutoClose
    private final TestApplications applications = new TestApplications();

    private ConfigurableApplicationContext start(String... properties) {
        return this.applications.start(TwoHubsApplication.class,
                TestCluster.merge(List.of(TwoHubsApplication.HUBS), properties));
    }

    private static ProcessHubTemplate hub(ConfigurableApplicationContext application, String name) {
        return application.getBean(name, ProcessHubTemplate.class);
    }

    private static List<ChildSpec> specs(@Nullable Object args) {
        return IntStream.range(0, CHILDREN).mapToObj((i) -> ChildSpec.of("c" + i, "session", args)).toList();
    }

    @Test
    void hubsHaveOwnNamedBeansAndShareOneHazelcastMember() {
        ConfigurableApplicationContext application = start();
        TwoHubsApplication.InjectedBeans users = application.getBean(TwoHubsApplication.InjectedBeans.class);
        assertThat(users.all).containsOnlyKeys("prices", "games")
            .containsEntry("prices", users.prices)
            .containsEntry("games", (ProcessHubTemplate) users.games);
        assertThat(application.getBeansOfType(HazelcastInstance.class)).hasSize(1);
        assertThat(Hazelcast.getAllHazelcastInstances())
            .filteredOn((instance) -> instance.getConfig().getClusterName().equals(this.applications.cluster.name()))
            .hasSize(1);
        assertThat(application.getBean("pricesHubSettings", HubSettings.class).distribution())
            .isInstanceOf(BoundedLoad.class);
        assertThat(application.getBean("gamesHubSettings", HubSettings.class).distribution())
            .isInstanceOf(ConsistentHashing.class);
        users.prices.start(ChildSpec.of("a", "session", null)).join().orThrow();
        assertThat(users.games.find("a")).isEmpty();
        users.games.start(ChildSpec.of("a", "session", SEATS)).join().orThrow();
        assertThat(users.games.find("a").orElseThrow().spec().args()).hasToString("{\"seats\":4}");
        users.games.stop("a").join().orThrow();
        assertThat(users.prices.find("a")).isPresent();
    }

    @Test
    void hubInheritsTopLevelProperties() {
        ConfigurableApplicationContext application = start("processhub.distribution.strategy=guided",
                "processhub.restart.mode=transient", "processhub.restart.within=1m",
                "processhub.hubs.games.restart.within=2m", "processhub.hub-id=ignored",
                "processhub.cluster.labels.zone=a", "processhub.hubs.games.cluster.labels.gpu=yes",
                "processhub.hubs.games.cluster.weight=2", "processhub.hubs.games.hub-id=acme/games",
                "processhub.children[0].id=shared", "processhub.children[0].type=session",
                "processhub.hubs.games.children[0].id=own", "processhub.hubs.games.children[0].type=session",
                "processhub.hubs.games.children[0].args.seats=${seats}", "seats=3");
        HubSettings prices = application.getBean("pricesHubSettings", HubSettings.class);
        HubSettings games = application.getBean("gamesHubSettings", HubSettings.class);
        assertThat(prices.distribution()).isInstanceOf(BoundedLoad.class);
        assertThat(List.of(prices.hubId(), games.hubId())).containsExactly("prices", "acme/games");
        assertThat(prices.restart().within()).isEqualTo(Duration.ofMinutes(1));
        assertThat(games.restart().within()).isEqualTo(Duration.ofMinutes(2));
        assertThat(games.restart().mode()).isEqualTo(prices.restart().mode());
        assertThat(hub(application, "prices").localMember().labels()).containsOnlyKeys("zone");
        assertThat(hub(application, "games").localMember().labels()).containsOnlyKeys("zone", "gpu");
        assertThat(hub(application, "games").localMember().weight()).isEqualTo(2);
        await().untilAsserted(() -> assertThat(hub(application, "prices").find("shared")).isPresent());
        await().untilAsserted(() -> assertThat(hub(application, "games").find("own"))
            .hasValueSatisfying((row) -> assertThat(row.spec().args()).hasToString("{\"seats\":3}")));
        assertThat(hub(application, "games").find("shared")).isEmpty();
    }

    @Tag("extended")
    @Test
    void hooksAndListenersReceiveEventsOfTheirHubs() {
        ConfigurableApplicationContext application = start();
        TwoHubsApplication.EventRecorder ears = application.getBean(TwoHubsApplication.EventRecorder.class);
        assertThat(application.getBean(TwoHubsApplication.InjectedBeans.class).hooksOfGames.hooks()).hasSize(1);
        hub(application, "prices").start(ChildSpec.of("p", "session", null)).join().orThrow();
        hub(application, "games").start(ChildSpec.of("g", "session", SEATS)).join().orThrow();
        await().untilAsserted(() -> {
            assertThat(ears.sorted(ears.everywhere)).containsExactly("g", "p");
            assertThat(ears.inPrices).containsExactly("p");
            assertThat(ears.inGames).containsExactly("g");
        });
    }

    @Tag("long")
    @Test
    void hubOnTwoOfThreeMembersIsIndependentOfThirdMember() {
        String[] quorum = { "processhub.hubs.games.partition-tolerance.strategy=majority-quorum" };
        ConfigurableApplicationContext without = this.applications.start(
                List.of(TestApplications.Plain.class, TwoHubsApplication.Feed.class, TwoHubsApplication.Room.class),
                TestCluster.merge(List.of(TwoHubsApplication.HUBS), "processhub.hubs.games.enabled=false"));
        List<ConfigurableApplicationContext> with = List.of(start(quorum), start(quorum));
        assertThat(without.containsBean("games")).isFalse();
        List<ProcessHubTemplate> games = with.stream().map((application) -> hub(application, "games")).toList();
        await().untilAsserted(() -> assertThat(games).allSatisfy((hub) -> assertThat(hub.members()).hasSize(2)));
        await().untilAsserted(() -> assertThat(hub(without, "prices").members()).hasSize(3));
        // The first member holds a quorum on its own until the second becomes a voter.
        await().untilAsserted(
                () -> assertThat(games).allMatch((hub) -> hub.quorum().held() && hub.quorum().required() == 2));
        games.getFirst().startAll(specs(SEATS)).orTimeout(60, TimeUnit.SECONDS).join().orThrow();
        hub(without, "prices").startAll(specs(null)).orTimeout(60, TimeUnit.SECONDS).join().orThrow();
        await().untilAsserted(() -> assertThat(games).allSatisfy((hub) -> {
            assertThat(hub.children()).hasSize(CHILDREN).allMatch((row) -> row.claims().size() == 2);
            assertThat(hub.children())
                .allMatch((row) -> row.claims().stream().filter((claim) -> claim.role() == Role.ACTIVE).count() == 1);
        }));
        await().untilAsserted(() -> assertThat(hub(without, "prices").children(Scope.LOCAL)).isNotEmpty());
        without.close();
        await().untilAsserted(() -> assertThat(hub(with.getFirst(), "prices").members()).hasSize(2));
        await().untilAsserted(() -> assertThat(games).allMatch((hub) -> hub.quorum().held()));
        await().untilAsserted(
                () -> assertThat(games.getFirst().find("c0").flatMap((row) -> row.active()).map(Claim::state))
                    .contains(Claim.State.RUNNING));

        hub(with.getFirst(), "prices").stopHub().join();
        await().untilAsserted(() -> assertThat(hub(with.getLast(), "prices").children(Scope.LOCAL)).hasSize(CHILDREN));
        assertThat(games).allSatisfy((hub) -> assertThat(hub.members()).hasSize(2));
    }

    @Test
    @Tag("extended")
    void aHubIsStoppedAndStartedAgainWhileTheOtherOneRuns() {
        ConfigurableApplicationContext application = start("processhub.hubs.prices.children[0].id=listed",
                "processhub.hubs.prices.children[0].type=session");
        ProcessHubTemplate prices = hub(application, "prices");
        ProcessHubTemplate games = hub(application, "games");
        prices.startAll(specs(null)).join().orThrow();
        games.start(ChildSpec.of("g", "session", SEATS)).join().orThrow();
        await().untilAsserted(() -> assertThat(prices.children()).hasSize(CHILDREN + 1));
        String before = prices.localMember().id().value();
        long epoch = prices.find("c0").orElseThrow().epoch();
        prices.stopHub().orTimeout(60, TimeUnit.SECONDS).join();
        assertThat(prices.isAlive()).isFalse();
        assertThatExceptionOfType(HubNotRunningException.class).isThrownBy(() -> prices.stop("c0"));
        assertThat(games.find("g").flatMap((row) -> row.active())).isPresent();
        prices.startHub().orTimeout(60, TimeUnit.SECONDS).join();
        prices.startHub().orTimeout(60, TimeUnit.SECONDS).join();
        assertThat(prices.localMember().id().value()).isNotEqualTo(before);
        await().untilAsserted(() -> assertThat(prices.children(Scope.LOCAL)).hasSize(CHILDREN + 1)
            .allMatch((row) -> row.claims().size() == 1 && row.claims().getFirst().state() == Claim.State.RUNNING));
        assertThat(prices.find("c0").orElseThrow().epoch()).isGreaterThan(epoch);
        assertThat(prices.find("listed").map((row) -> row.key())).contains(ChildKey.of("listed"));
    }

}
