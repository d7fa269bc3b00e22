package io.processhub.benchmarks.sql;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

import javax.sql.DataSource;

import com.hazelcast.core.HazelcastInstance;
import com.zaxxer.hikari.HikariDataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

import io.processhub.HubProcess;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubOperations;
import io.processhub.State;
import io.processhub.benchmarks.member.Console;
import io.processhub.benchmarks.member.Echo;
import io.processhub.benchmarks.member.Journal;
import io.processhub.benchmarks.member.MemberCommands;
import io.processhub.benchmarks.member.Population;
import io.processhub.benchmarks.member.Traffic;

/** A member that makes the same deposits through entities and through plain SQL. */
@SpringBootApplication(proxyBeanMethods = false)
@EnableTransactionManagement
@Import(Books.Beans.class)
public class SqlMember {

    private final AtomicLong quorumLosses = new AtomicLong();

    @EventListener
    void on(ProcessHubEvent.QuorumLost event) {
        this.quorumLosses.incrementAndGet();
    }

    @Bean
    DataSource database(Environment environment) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(environment.getRequiredProperty("benchmark.database"));
        return pool;
    }

    @Bean
    JdbcTemplate jdbc(DataSource database) {
        return new JdbcTemplate(database);
    }

    public static void main(String[] args) throws IOException {
        Console console = new Console();
        ConfigurableApplicationContext context = SpringApplication.run(SqlMember.class, args);
        ProcessHubOperations hub = context.getBean(ProcessHubOperations.class);
        new MemberCommands(hub, context.getBean(HazelcastInstance.class)).offer(console);
        new Workloads(hub, context.getBean(JdbcTemplate.class),
                new TransactionTemplate(context.getBean(PlatformTransactionManager.class)))
            .offer(console);
        new Traffic(context.getBean(HazelcastInstance.class),
                (id, options) -> hub.entity(Purse.class, id, options).deposit(),
                (id) -> hub.entity(Purse.class, id).lastDepositAt(), (id) -> hub.entity(Purse.class, id).book())
            .offer(console);
        new LargeStates(hub).offer(console);
        boolean plain = context.getEnvironment().getProperty("benchmark.plain", Boolean.class, false);
        new Population(
                plain ? (id) -> hub.entity(Jar.class, id).deposit() : (id) -> hub.entity(Purse.class, id).deposit())
            .offer(console);
        console.on("quorum-losses", (_) -> context.getBean(SqlMember.class).quorumLosses.get());
        new Load(hub, context.getBean(JdbcTemplate.class)).offer(console);
        new ScheduledDeposits(context.getEnvironment().getRequiredProperty("benchmark.database")).offer(console);
        console.serve(new Journal());
    }

    interface Purse {

        long deposit();

        long book();

        long bookSlowly();

        void transfer(String to);

        long lastDepositAt();

        long processId();

    }

    /** An ordinary child that does nothing. */
    @HubProcess(value = "resident", durable = false)
    static class Resident implements Echo {

        @Override
        public String echo(String text) {
            return text;
        }

    }

    record Funds(long cents) {
    }

    interface Jar {

        long deposit();

    }

    /** An entity without {@code @Transactional}, for which Spring creates no proxy. */
    @HubProcess(value = "jar", idleTimeout = "2h", pipelined = true)
    record JarEntity(State<Funds> funds) implements Jar {

        JarEntity {
            Population.activated();
        }

        @Override
        public long deposit() {
            return this.funds.update(new Funds(0), (old) -> new Funds(old.cents() + 1)).cents();
        }

    }

    @HubProcess(value = "purse", idleTimeout = "2h", pipelined = true)
    @ConditionalOnBooleanProperty(name = "benchmark.pipelined", matchIfMissing = true)
    static class PipelinedPurse extends PurseEntity {

        PipelinedPurse(State<Funds> funds, JdbcTemplate jdbc, Books books, ProcessHubOperations hub) {
            super(funds, jdbc, books, hub);
        }

    }

    @HubProcess(value = "purse", idleTimeout = "2h")
    @ConditionalOnBooleanProperty(name = "benchmark.pipelined", havingValue = false)
    static class PurseEntity implements Purse {

        private final State<Funds> funds;

        private final JdbcTemplate jdbc;

        private final Books books;

        private final ProcessHubOperations hub;

        private long lastDepositAt;

        PurseEntity(State<Funds> funds, JdbcTemplate jdbc, Books books, ProcessHubOperations hub) {
            this.books = books;
            this.hub = hub;
            this.funds = funds;
            this.jdbc = jdbc;
            Population.activated();
        }

        @Override
        public long deposit() {
            this.lastDepositAt = Journal.now();
            return this.funds.update(new Funds(0), (old) -> new Funds(old.cents() + 1)).cents();
        }

        @Override
        @Transactional
        public long book() {
            this.books.addLedgerRows(1);
            return deposit();
        }

        @Override
        @Transactional
        public long bookSlowly() {
            this.jdbc.execute("select pg_sleep(0.1)");
            return deposit();
        }

        @Override
        public void transfer(String to) {
            this.funds.update(new Funds(0), (old) -> new Funds(old.cents() - 1));
            this.hub.send(Purse.class, to, Purse::deposit);
        }

        @Override
        public long lastDepositAt() {
            return this.lastDepositAt;
        }

        @Override
        public long processId() {
            return ProcessHandle.current().pid();
        }

    }

}
