package io.processhub.internal.execution.transaction;

import java.sql.Statement;
import java.util.List;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.ChildCallException;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.execution.transaction.Accounts.Refused;
import io.processhub.support.AuroraCluster;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.MariaDbServer;
import io.processhub.support.PostgresServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.jdbc.Driver;
import software.amazon.jdbc.plugin.failover.FailoverSuccessSQLException;
import software.amazon.jdbc.util.CoreServicesContainer;

import org.springframework.dao.TransientDataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * A transaction includes the state if it reaches the hub's database, whatever its URL.
 */
@Tag("database")
@Tag("transactions")
@Tag("messages")
@Tag("extended")
class DatabaseIdentityClusterTest {

    private static final String OTHER_DATABASE = "not a JDBC or JPA transaction on the hub's database";

    @Test
    void awsWrapperCommitsBeforeAndAfterAFailoverToAnotherWriter() throws Exception {
        try (PostgresServer first = PostgresServer.startOrSkip();
                PostgresServer second = first.startReplica(true);
                DatabaseEndpoint endpoint = new DatabaseEndpoint(first.url());
                AuroraCluster aurora = new AuroraCluster(endpoint, first.url(), second.url())) {
            String url = aurora.wrap(endpoint.url());
            // The wrapper itself substitutes the writer's host only for Amazon's host
            // names.
            String writerUrl = url.replace("//127.0.0.1", "//127.0.0.2");
            try (AccountCluster cluster = new AccountCluster(url,
                    "spring.datasource.driver-class-name=" + Driver.class.getName());
                    SingleConnectionDataSource writer = new SingleConnectionDataSource(writerUrl, true)) {
                Handle account = cluster.create("durable");
                account.call().transactional(script((a) -> a.book(1)));
                book(account, writer, 2);

                Statement held = writer.getConnection().createStatement();
                first.kill();
                second.promote();
                endpoint.switchTo(second.url());
                // The wrapper replaces the server behind the same connection.
                assertThatThrownBy(() -> held.execute("select 1")).isInstanceOf(FailoverSuccessSQLException.class);
                assertThat(writer.getConnection().getMetaData().getURL()).contains("127.0.0.3");
                await().ignoreExceptions().until(() -> account.keyed("3").transactional(script((a) -> a.book(3))) > 0);
                book(account, writer, 4);
                await().ignoreExceptions().untilAsserted(() -> account.assertBooked(1L, 2L, 3L, 4L));
            }
            finally {
                CoreServicesContainer.getInstance().getMonitorService().stopAndRemoveAll();
            }
        }
    }

    @Test
    void postgresIsTheSameBehindAProxyButNotAsACopy() throws Exception {
        try (PostgresServer server = PostgresServer.startOrSkip();
                DatabaseEndpoint proxy = new DatabaseEndpoint(server.url());
                AccountCluster cluster = new AccountCluster(server.url());
                SingleConnectionDataSource proxied = new SingleConnectionDataSource(proxy.url(), true)) {
            Handle account = cluster.create("durable");
            account.call().plain(script((a) -> transaction(proxied).executeWithoutResult((_) -> {
                // This fails if the hub's query has taken the transaction's snapshot.
                new JdbcTemplate(proxied).execute("set transaction isolation level repeatable read");
                a.add(1);
                new JdbcTemplate(proxied).update("insert into ledger values (?, 1)", account.id());
            })));

            // The hub could not identify this connection again.
            new JdbcTemplate(proxied).execute(
                    """
                            create function public.pg_postmaster_start_time() returns timestamptz language sql as 'select now()';
                            set search_path = public, pg_catalog""");
            book(account, proxied, 2);

            try (PostgresServer copy = server.startReplica(false)) {
                copy.promote();
                assertIsOtherDatabase(account, copy.database());
            }
            cluster.jdbc().execute("create database other");
            DataSource other = new DriverManagerDataSource(server.url() + "&PGDBNAME=other");
            new JdbcTemplate(other).execute("create table ledger (child text, amount bigint)");
            assertIsOtherDatabase(account, other);
            account.assertBooked(1L, 2L);
        }
    }

    @Test
    void connectionsThatAreRenewedAtDifferentTimesFailRetryably() throws Exception {
        try (PostgresServer former = PostgresServer.startOrSkip();
                PostgresServer successor = former.startReplica(false);
                DatabaseEndpoint endpoint = new DatabaseEndpoint(former.url());
                AccountCluster cluster = new AccountCluster(endpoint.url());
                HikariDataSource early = pool(endpoint.url());
                HikariDataSource late = pool(endpoint.url());
                HikariDataSource sender = pool(endpoint.url())) {
            Handle account = cluster.create("durable");
            book(account, late, 1);
            assertThat(amountsIn(sender)).containsExactly(1L);
            successor.stopReplicating(former);
            successor.promote();
            endpoint.switchTo(successor.url());

            // The former primary still runs, and the hub's pool is connected to it.
            await().ignoreExceptions().untilAsserted(() -> book(account, early, 2));
            assertThatThrownBy(() -> book(account, late, 3)).isInstanceOfSatisfying(ChildCallException.class,
                    (ex) -> assertThat(ex.reason()).as(ex.getMessage())
                        .isEqualTo(ChildCallException.Reason.CHILD_STOPPED));
            assertThat(amountsIn(former.database())).containsExactly(1L);

            book(account, late, 3);
            assertThat(amountsIn(successor.database())).isEqualTo(account.call().amounts()).containsExactly(1L, 2L, 3L);

            ProcessHubTemplate holder = cluster.kit().awaitRunning(account.id()).hub();
            Runnable send = () -> transaction(sender)
                .executeWithoutResult((_) -> holder.send(account.message((a) -> a.add(4))));
            assertThatThrownBy(send::run).isInstanceOf(TransientDataAccessException.class);
            await().ignoreExceptions().untilAsserted(send::run);
            account.awaitState(1L, 2L, 3L, 4L);
        }
    }

    @Tag("long")
    @Test
    void mariaDbIsTheSameBehindAProxyButNotAsACopy() throws Exception {
        try (MariaDbServer server = MariaDbServer.startOrSkip();
                MariaDbServer otherServer = MariaDbServer.startOrSkip();
                DatabaseEndpoint proxy = new DatabaseEndpoint(server.url());
                AccountCluster cluster = new AccountCluster(server.url())) {
            Handle account = cluster.create("durable");
            book(account, new DriverManagerDataSource(proxy.url()), 1);
            cluster.jdbc().execute("create database copy");
            for (String url : List.of(otherServer.url(), server.url().replace("/hub", "/copy"))) {
                DataSource copy = new DriverManagerDataSource(url);
                new JdbcTemplate(copy).execute("create table ledger (child text, amount bigint)");
                assertIsOtherDatabase(account, copy);
            }
            account.assertBooked(1L);
        }
    }

    private static void assertIsOtherDatabase(Handle account, DataSource database) throws Refused {
        assertThatThrownBy(() -> book(account, database, 98)).hasMessageContaining(OTHER_DATABASE);
        account.call()
            .plain(script((_) -> transaction(database).executeWithoutResult(
                    (_) -> new JdbcTemplate(database).update("insert into ledger values ('sql only', 99)"))));
        assertThat(amountsIn(database)).contains(99L).doesNotContain(98L);
    }

    private static void book(Handle account, DataSource database, long amount) throws Refused {
        account.call().plain(script((a) -> transaction(database).executeWithoutResult((_) -> {
            new JdbcTemplate(database).update("insert into ledger values (?, ?)", account.id(), amount);
            a.add(amount);
        })));
    }

    private static TransactionTemplate transaction(DataSource database) {
        return new TransactionTemplate(new JdbcTransactionManager(database));
    }

    private static List<Long> amountsIn(DataSource database) {
        return new JdbcTemplate(database).queryForList("select amount from ledger order by amount", Long.class);
    }

    private static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(1);
        return pool;
    }

}
