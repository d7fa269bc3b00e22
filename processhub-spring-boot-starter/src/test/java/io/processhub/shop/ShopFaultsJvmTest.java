package io.processhub.shop;

import io.processhub.shop.Breakpoints.Kind;
import io.processhub.shop.ShopScenario.Size;
import io.processhub.support.AuroraCluster;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.MySqlServer;
import io.processhub.support.PostgresServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that states, SQL and messages agree after the faults of {@link ShopScenario}.
 * Two members use the default strategy, under which both sides of a partition keep
 * running. Three use a majority quorum. The members log to {@code target/shop-faults}.
 */
@Tag("transactions")
@Tag("messages")
@Tag("database")
@Tag("quorum")
@Tag("extended")
class ShopFaultsJvmTest {

    @Test
    void postgres() throws Exception {
        try (PostgresServer server = PostgresServer.startOrSkip();
                ShopScenario shop = new ShopScenario("postgres", server.url(), new Size(2, 100, 300, 500, false))) {
            shop.run(server::kill, server::restart, Kind.AFTER_WRITE);
        }
    }

    @Tag("long")
    @Test
    void postgresBehindTheAwsWrapper() throws Exception {
        try (PostgresServer server = PostgresServer.startOrSkip();
                DatabaseEndpoint endpoint = new DatabaseEndpoint(server.url());
                AuroraCluster aurora = new AuroraCluster(endpoint, server.url(), null);
                ShopScenario shop = new ShopScenario("aws-wrapper", server.url(), new Size(2, 100, 300, 500, false),
                        "spring.datasource.url=" + aurora.wrap(endpoint.url()))) {
            endpoint.switchTo(shop.relayUrl());
            aurora.firstInstance().switchTo(shop.relayUrl());
            shop.run(server::kill, server::restart, Kind.BEFORE_WRITE);
        }
    }

    @Tag("long")
    @Tag("weekly")
    @Test
    void mySql() throws Exception {
        try (MySqlServer server = MySqlServer.startOrSkip();
                ShopScenario shop = new ShopScenario("mysql", server.url() + "&rewriteBatchedStatements=true",
                        new Size(3, 100, 300, 500, false), "processhub.durability.transaction-idle-timeout=8s")) {
            shop.run(server::kill, server::restart, Kind.BEFORE_WRITE);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "2, 10000", "3, 50000" })
    void fullSize(int members, int transfers) throws Exception {
        try (PostgresServer server = PostgresServer.startOrSkip();
                ShopScenario shop = new ShopScenario("full-" + members, server.url(),
                        new Size(members, 1000, transfers, 100_000, true))) {
            shop.run(server::kill, server::restart, Kind.BEFORE_WRITE, Kind.AFTER_WRITE);
        }
    }

    @Tag("long")
    @Test
    void databaseFailsOverAndIsRestored() throws Exception {
        failOverAndRestore("database", false);
    }

    @Tag("long")
    @Test
    void databaseFailsOverAndIsRestoredBehindTheAwsWrapper() throws Exception {
        failOverAndRestore("database", true);
    }

    @Tag("long")
    @Tag("weekly")
    @Test
    void databaseFailsOverAndIsRestoredUnderDivergence() throws Exception {
        failOverAndRestore("divergence", false);
    }

    private static void failOverAndRestore(String strategy, boolean wrapped) throws Exception {
        try (PostgresServer first = PostgresServer.startOrSkip();
                PostgresServer second = first.startReplica(false);
                DatabaseEndpoint endpoint = new DatabaseEndpoint(first.url());
                AuroraCluster aurora = new AuroraCluster(endpoint, first.url(), second.url());
                ShopScenario shop = new ShopScenario("failover-" + (wrapped ? "aws-wrapper" : strategy), endpoint.url(),
                        new Size(2, 100, 200, 0, false), "processhub.partition-tolerance.strategy=" + strategy,
                        "spring.datasource.url=" + (wrapped ? aurora.wrap(endpoint.url()) : endpoint.url()))) {
            shop.startTransfers();
            second.stopReplicating(first);
            shop.awaitTransfers();
            first.kill();
            second.promote();
            endpoint.switchTo(second.url());
            shop.awaitWrites("an asynchronous failover");
            second.backUp();
            shop.awaitTransfers();
            second.restore();
            shop.awaitWrites("a restore");
            try (PostgresServer third = second.startReplica(true)) {
                aurora.firstInstance().switchTo(third.url());
                shop.awaitTransfers();
                endpoint.vanish();
                aurora.secondInstance().vanish();
                third.promote();
                endpoint.switchTo(third.url());
                shop.awaitWrites("a vanished host");
                shop.auditTotals();
                shop.freezeMember(0);
                shop.freezeMember(1);
            }
        }
    }

}
