package io.processhub.starter;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.pool.HikariProxyConnection;
import io.micrometer.core.instrument.MeterRegistry;
import io.processhub.Hook;
import io.processhub.HookRegistry;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.internal.spring.test.FreePorts;
import io.processhub.starter.HostApplication.Note;
import io.processhub.starter.HostApplication.Work;
import io.processhub.support.FixedPlacement;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import jakarta.persistence.EntityManager;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.health.actuate.endpoint.CompositeHealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.cloud.endpoint.RefreshEndpoint;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Tests that the starter does not change how an application's data sources and SQL
 * behave.
 */
@Tag("database")
@Tag("transactions")
@Tag("messages")
@Tag("extended")
@ParameterizedClass
@ValueSource(strings = { "PostgreSQL", "MariaDB" })
class UnchangedApplicationTest {

    private static final List<String> MANAGERS = List.of("jdbc", "routedJdbc", "lazyJdbc", "jpa", "releasingJpa",
            "lazyJpa", "delayedJpa");

    private static final String IDLE_TIMEOUT = "processhub.durability.transaction-idle-timeout";

    private static TestDatabase server;

    private static String url;

    private static JdbcTemplate admin;

    private static ConfigurableApplicationContext context;

    private final boolean postgres;

    private final String settingsQuery;

    UnchangedApplicationTest(String product) {
        this.postgres = product.equals("PostgreSQL");
        this.settingsQuery = this.postgres
                ? "select string_agg(name || '=' || setting, ' ' order by name) from pg_settings where name not like 'plpgsql%'"
                : "select concat_ws(' ', @@wait_timeout, @@net_read_timeout, @@innodb_lock_wait_timeout, @@tx_isolation, @processhub_wait)";
    }

    @BeforeParameterizedClassInvocation
    static void start(String product) {
        server = product.equals("PostgreSQL") ? TestDatabase.postgres() : TestDatabase.mariaDb();
        url = server.url().replace("mariadb", "mysql");
        admin = new JdbcTemplate(new DriverManagerDataSource(url));
        admin.execute("create schema tenant");
        admin.execute("create table note (id varchar(40) primary key)");
        admin.execute("create table tenant.note (id varchar(40) primary key)");
        context = run(Stream.empty());
    }

    private static ConfigurableApplicationContext run(Stream<String> excluded) {
        return TestApplications.run(new SpringApplicationBuilder(HostApplication.class), "test.database=" + url,
                "eureka.client.enabled=false", "management.endpoints.web.exposure.include=*",
                "spring.data.jpa.repositories.enabled=false",
                "spring.autoconfigure.exclude=org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration"
                        + excluded.map(","::concat).collect(Collectors.joining()),
                "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=always",
                IDLE_TIMEOUT + "=4s", "processhub.messages.max-attempts=1", "processhub.cluster.join.mode=single",
                "processhub.cluster.port=" + FreePorts.first(1));
    }

    @AfterParameterizedClassInvocation(injectArguments = false)
    static void stop() throws Exception {
        try (AutoCloseable _ = server; AutoCloseable _ = context) {
            server = null;
            HostApplication.TASKS.clear();
        }
    }

    @Test
    void applicationIsTheSameWithAndWithoutTheStarter() throws SQLException {
        try (ConfigurableApplicationContext without = run(ImportCandidates.load(AutoConfiguration.class, null)
            .getCandidates()
            .stream()
            .filter((name) -> name.startsWith("io.processhub.")))) {
            assertThat(without.getBeanNamesForType(ProcessHubTemplate.class)).isEmpty();
            for (ConfigurableApplicationContext each : List.of(context, without)) {
                each.getBean(RefreshEndpoint.class).refresh();
            }
            MANAGERS.forEach((manager) -> commitInChild(manager, () -> insert(manager, new Note())));
            assertThat(observe(context)).containsExactlyInAnyOrderElementsOf(observe(without))
                .anyMatch((line) -> line.contains("jdbc.connections.active"));
        }
    }

    private Set<String> observe(ConfigurableApplicationContext application) throws SQLException {
        Set<String> seen = new TreeSet<>();
        for (String name : List.of("refreshed", "plain", "routed", "lazy")) {
            DataSource database = application.getBean(name, DataSource.class);
            seen.add(name + " " + database.getClass() + " " + pooledSettings(database)
                    + new JdbcTemplate(database).queryForList("select id from note order by id"));
        }
        try (EntityManager entities = application.getBean(JpaTransactionManager.class)
            .getEntityManagerFactory()
            .createEntityManager()) {
            seen.add("notes " + entities.createQuery("select count(*) from note").getSingleResult());
        }
        ((CompositeHealthDescriptor) application.getBean(HealthEndpoint.class).health()).getComponents()
            .forEach((name, health) -> seen.add(name + " " + health.getStatus()));
        application.getBean(MeterRegistry.class)
            .forEachMeter((meter) -> seen.add(meter.getId().getName() + meter.getId().getTags()));
        // The JVM's meters appear with the first garbage collection of each kind.
        seen.removeIf((line) -> line.matches("(?i)(processhub|jvm\\.gc).*"));
        return seen;
    }

    /** Borrow all connections of a pool at once, and return their distinct settings. */
    private Set<String> pooledSettings(DataSource database) throws SQLException {
        Set<String> settings = new TreeSet<>();
        try (Connection first = database.getConnection();
                Connection second = database.getConnection();
                Connection third = database.getConnection()) {
            for (Connection each : List.of(first, second, third)) {
                settings
                    .add(new JdbcTemplate(new SingleConnectionDataSource(each, true)).queryForObject(this.settingsQuery,
                            String.class) + each.getAutoCommit() + each.getNetworkTimeout());
            }
        }
        return settings;
    }

    @Test
    void refreshedPoolServesTheApplicationAndItsChildren() {
        commitInChild("jpa", () -> insert("jpa", new Note()));
        context.getBean(RefreshEndpoint.class).refresh();
        assertThat(jdbc("jpa").queryForObject("select 1", Integer.class)).isOne();
        callersThatHoldEveryConnectionDoNotStallChildren("jpa");
    }

    @ParameterizedTest
    @ValueSource(strings = { "lazyJdbc", "lazyJpa", "delayedJpa" })
    void tenantCanBeChosenBeforeTheFirstStatement(String manager) {
        Note note = new Note();
        commitInChild(manager, () -> {
            HostApplication.TENANT.set("tenant");
            insert(manager, note);
        });
        assertThat(admin.queryForList("select id from tenant.note", String.class)).contains(note.id);
    }

    @ParameterizedTest
    @ValueSource(strings = { "jdbc", "routedJdbc", "lazyJpa" })
    void callersThatHoldEveryConnectionDoNotStallChildren(String manager) {
        CountDownLatch exhausted = new CountDownLatch(HostApplication.POOL_SIZE);
        Runnable insert = () -> {
            HostApplication.TENANT.set("tenant");
            insert(manager, new Note());
        };
        inParallel(Collections.nCopies(20, manager), (_) -> inTransaction(manager, () -> {
            insert.run();
            exhausted.countDown();
            await().pollDelay(Duration.ZERO).until(() -> exhausted.getCount() == 0);
            commitInChild(manager, insert);
        }));
    }

    @ParameterizedTest
    @ValueSource(strings = { "jdbc", "jpa", "releasingJpa", "lazyJpa" })
    void noSettingOutlivesTheTransaction(String manager) throws SQLException {
        String original = admin.queryForObject(this.settingsQuery, String.class);
        AtomicReference<String> afterCommit = new AtomicReference<>(original);
        commitInChild(manager,
                () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        if (!manager.equals("releasingJpa")) {
                            afterCommit.set(jdbc(manager).queryForObject(UnchangedApplicationTest.this.settingsQuery,
                                    String.class));
                        }
                    }
                }));
        assertThatThrownBy(() -> commitInChild(manager, () -> {
            insert(manager, new Note());
            throw new IllegalStateException("declined");
        })).hasMessageContaining("declined");
        assertThat(afterCommit).hasValue(original);
        assertThat(pooledSettings(jdbc(manager).getDataSource())).singleElement().asString().startsWith(original);
    }

    @Test
    void hookCanCastAConnectionThatHibernateFetchesLate() throws Exception {
        FutureTask<?> check = new FutureTask<>(() -> inTransaction("delayedJpa", () -> {
            HostApplication.TENANT.set("foreign");
            assertThat(DataSourceUtils.getConnection(jdbc("delayedJpa").getDataSource()))
                .isInstanceOf(HikariProxyConnection.class);
            assertThat(jdbc("delayedJpa").queryForObject("select h2version()", String.class)).isNotEmpty();
        }), true);
        HookRegistry hooks = context.getBean(HookRegistry.class);
        hooks.register(Hook.of("casting", ProcessHubEvent.class, (_) -> check.run()));
        commitInChild("jdbc", () -> insert("jdbc", new Note()));
        await().until(check::isDone);
        hooks.cancel("casting");
        check.get();
    }

    @Test
    void triggerSeesTheApplicationsSettings() {
        admin.execute("create table audited (id int)");
        admin.execute("create table audit (settings text)");
        admin.execute(this.postgres
                ? """
                        create function audit() returns trigger language plpgsql as $$ begin
                          insert into audit select string_agg(name || '=' || setting, ' ' order by name) from pg_settings
                            where category like 'Query Tuning%' or name in ('lock_timeout', 'statement_timeout');
                          return null;
                        end $$;
                        create constraint trigger audit after insert on audited initially deferred for each row execute function audit()"""
                : "create trigger audit after insert on audited for each row insert into audit values (@@innodb_lock_wait_timeout)");
        Runnable work = () -> jdbc("jdbc")
            .execute((this.postgres ? "set local lock_timeout = 777; " : "") + "insert into audited values (1)");
        inTransaction("jdbc", work);
        commitInChild("jdbc", work);
        hub().entity(Work.class, "sql-only").run(task((_) -> inTransaction("jdbc", work)));
        assertThat(admin.queryForList("select count(*) from audit group by settings", Integer.class))
            .containsExactly(3);
    }

    @Test
    void lazyRouteToAnotherDatabaseCommitsSqlButRejectsAState() {
        Runnable insert = () -> {
            HostApplication.TENANT.set("foreign");
            insert("lazyJdbc", new Note());
        };
        assertThatThrownBy(() -> commitInChild("lazyJdbc", insert)).hasMessageContaining("on the hub's database");
        hub().entity(Work.class, "foreign").run(task((state) -> {
            state.set(7L);
            inTransaction("lazyJdbc", insert);
            assertThat(jdbc("lazyJdbc").queryForList("select id from note")).hasSize(1);
        }));
        assertThat(hub().entities(Work.class, Long.class).find("foreign")).contains(7L);
    }

    @Test
    void transactionOfATestIncludesItsMessagesButNotItsChildren() {
        Note own = new Note();
        Note childs = new Note();
        new TransactionTemplate(context.getBean("jdbc", PlatformTransactionManager.class))
            .executeWithoutResult((test) -> {
                insert("jdbc", own);
                hub().send(Work.class, "rolled-back", (work) -> work.run("unknown"));
                commitInChild("jdbc", () -> {
                    assertThat(jdbc("jdbc").queryForList("select id from note", String.class)).doesNotContain(own.id);
                    insert("jdbc", childs);
                });
                test.setRollbackOnly();
            });
        assertThat(admin.queryForList("select id from note", String.class)).contains(childs.id).doesNotContain(own.id);
        assertThat(admin.queryForList("select * from PROCESSHUB_MESSAGE").toString()).doesNotContain("rolled-back");
    }

    @Test
    void draftIsNotFlushedInManualMode() {
        Note draft = new Note();
        commitInChild("jpa", () -> {
            Session session = entities(context.getBean(JpaTransactionManager.class)).unwrap(Session.class);
            session.setHibernateFlushMode(FlushMode.MANUAL);
            session.persist(draft);
        });
        assertThat(admin.queryForList("select id from note", String.class)).doesNotContain(draft.id);
    }

    /**
     * To the database, a receiver that waits is indistinguishable from a frozen member.
     */
    @Tag("long")
    @Test
    void idleTransactionLosesItsLocksAndTheErrorNamesTheProperty() {
        for (String manager : MANAGERS) {
            String task = task((state) -> inTransaction(manager, () -> {
                Note note = new Note();
                insert(manager, note);
                // This statement waits for the lock on the uncommitted row.
                CompletableFuture
                    .runAsync(() -> admin.update("insert into note values (?)", note.id), Thread::startVirtualThread)
                    .join();
                state.set(1L);
                if (manager.startsWith("lazy")) {
                    insert(manager, new Note());
                }
            }));
            hub().send(Work.class, task, (work) -> work.run(task));
        }
        assertThat(
                await().until(
                        () -> admin.queryForList(
                                "select last_error from PROCESSHUB_MESSAGE where last_error is not null", String.class),
                        (errors) -> errors.size() == MANAGERS.size()))
            .allSatisfy((error) -> assertThat(error).contains(IDLE_TIMEOUT));
    }

    private static void inParallel(List<String> values, Consumer<String> action) {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            values.stream()
                .map((value) -> CompletableFuture.runAsync(() -> action.accept(value), threads))
                .toList()
                .forEach(CompletableFuture::join);
        }
    }

    /** Run work in a transaction that also changes the state of a new entity. */
    private static void commitInChild(String manager, Runnable work) {
        String task = task((state) -> inTransaction(manager, () -> {
            state.set(1L);
            work.run();
        }));
        hub().entity(Work.class, task).run(task);
        assertThat(hub().entities(Work.class, Long.class).find(task)).contains(1L);
    }

    private static String task(Consumer<State<Long>> task) {
        String id = FixedPlacement.id();
        HostApplication.TASKS.put(id, task);
        return id;
    }

    private static void inTransaction(String manager, Runnable work) {
        new TransactionTemplate(context.getBean(manager, PlatformTransactionManager.class))
            .executeWithoutResult((_) -> work.run());
    }

    private static void insert(String manager, Note note) {
        if (context.getBean(manager) instanceof JpaTransactionManager jpa) {
            entities(jpa).persist(note);
            entities(jpa).flush();
        }
        else {
            jdbc(manager).update("insert into note values (?)", note.id);
        }
    }

    private static EntityManager entities(JpaTransactionManager manager) {
        return EntityManagerFactoryUtils.getTransactionalEntityManager(manager.getEntityManagerFactory());
    }

    private static JdbcTemplate jdbc(String manager) {
        return new JdbcTemplate((context.getBean(manager) instanceof JpaTransactionManager jpa) ? jpa.getDataSource()
                : context.getBean(manager, JdbcTransactionManager.class).getDataSource());
    }

    private static ProcessHubTemplate hub() {
        return context.getBean(ProcessHubTemplate.class);
    }

}
