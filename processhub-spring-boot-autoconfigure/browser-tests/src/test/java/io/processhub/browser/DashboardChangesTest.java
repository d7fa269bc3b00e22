package io.processhub.browser;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import io.processhub.Member;
import io.processhub.ProcessHubTemplate;
import io.processhub.browser.DashboardRepairTest.Wallet;
import io.processhub.browser.DashboardRepairTest.WalletEntity;
import io.processhub.support.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Changes the hub while an operator is looking at the dashboard. */
@Tag("actuator")
@Tag("entities")
@Tag("long")
class DashboardChangesTest {

    private static final List<Class<?>> BEANS = List.of(HangingDatabase.class, WalletEntity.class, SlowStart.class);

    private static volatile CompletableFuture<Boolean> ready = CompletableFuture.completedFuture(true);

    private static volatile CompletableFuture<Boolean> responding = CompletableFuture.completedFuture(true);

    private final List<Shop> members = new CopyOnWriteArrayList<>();

    private final String[] properties = new TestCluster().properties("processhub.cluster.join.mode=auto", Shop.WRITABLE,
            "processhub.durability.store=jdbc", "management.endpoint.processhub.show-values=always");

    private Chromium browser;

    private BrowserPage page;

    @BeforeEach
    void start() throws Exception {
        this.browser = Chromium.start();
        join();
        this.page = this.browser.page();
    }

    @AfterEach
    void stop() {
        ready.complete(true);
        responding.complete(true);
        if (this.browser != null) {
            this.browser.close();
        }
        this.members.parallelStream().forEach(Shop::close);
    }

    @Test
    void joiningMemberIsStartingUntilItIsReadyOrCordoned() {
        ready = new CompletableFuture<>();
        CompletableFuture<Void> joined = CompletableFuture.runAsync(this::join);
        open("overview");
        this.page.awaitCount("#members tbody tr", 2);

        assertThat(this.page.text("#members")).contains("Starting").doesNotContain("Cordoned");

        assertThat(hub().members().getLast().labels()).isEmpty();
        String name = hub().members().getLast().name();
        this.page.activate("Cordon " + name);
        this.page.awaitText("#members", "Cordoned");
        ready.complete(true);
        joined.join();
        this.page.activate("Uncordon " + name);
        this.page.awaitCount("#members .pill.good", 2);
    }

    @Test
    void movedEntityIsListedOnEveryMemberAndACordonedTargetIsExplained() {
        join();
        await().until(() -> hub().members().stream().filter(Member::isUp).count() == 2);
        hub().entity(Wallet.class, "ada").deposit(1, "first");
        boolean onFirst = hub().find("@entity/wallet/ada").orElseThrow().claimOf(hub().localMember().id()) != null;
        ProcessHubTemplate target = this.members.get(onFirst ? 1 : 0).hub();
        open("child?id=@entity/wallet/ada");
        this.page.activate("Move @entity/wallet/ada");
        this.page.awaitCount("dialog[open]", 1);
        target.cordon();
        await().until(() -> hub().members().stream().filter(Member::isUp).count() == 1);

        this.page.activate("confirm");

        this.page.awaitText("#toast",
                "Nothing was changed, because " + target.localMember().name() + " no longer accepts children.");

        target.uncordon();
        await().until(() -> hub().members().stream().allMatch(Member::isUp) && !hub().isLocked());
        hub().move("@entity/wallet/ada", target.localMember().id()).join();

        for (Shop member : this.members) {
            this.page.open(member.url(Shop.PAGE));
            this.page.awaitText("#moves .names", "@entity/wallet/ada");
        }
    }

    @Test
    void hangingDatabaseIsNotBlamedOnTheMember() {
        hub().entity(Wallet.class, "ada").deposit(1, "first");
        open("entities");
        this.page.awaitCount("#entities tbody tr", 1);

        responding = new CompletableFuture<>();

        for (String view : List.of("entities", "messages", "entity?type=wallet&id=ada",
                "child?id=@entity/wallet/idle")) {
            open(view);
            this.page.awaitText("#banner", "is waiting for its database");
            assertThat(this.page.text("#live")).isEqualTo("Live");
            open("overview");
            this.page.awaitText("#totals", "on 1 member");
        }
    }

    private void join() {
        this.members.add(Shop.start(BEANS, this.properties));
    }

    private ProcessHubTemplate hub() {
        return this.members.getFirst().hub();
    }

    private void open(String view) {
        this.page.open(this.members.getFirst().url(Shop.PAGE + "#/" + view));
    }

    static class SlowStart implements ApplicationRunner {

        @Override
        public void run(ApplicationArguments arguments) {
            ready.join();
        }

    }

    static class HangingDatabase {

        @Bean
        DataSource dataSource() {
            return new DelegatingDataSource(new DriverManagerDataSource("jdbc:h2:mem:changes;DB_CLOSE_DELAY=-1")) {

                @Override
                public Connection getConnection() throws SQLException {
                    ProxyFactory proxy = new ProxyFactory(Connection.class,
                            new SingletonTargetSource(super.getConnection()));
                    proxy.addAdvice((MethodBeforeAdvice) (_, _, _) -> responding.join());
                    return (Connection) proxy.getProxy();
                }

            };
        }

    }

}
