package io.processhub.internal.spring.schedule;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

import io.processhub.ChildSpec;
import io.processhub.HubScheduled;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.ScheduledRun;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.test.TestClock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

@Tag("schedules")
@Tag("configuration")
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class ScheduleStartupClusterTest {

    private final TestCluster cluster = new TestCluster();

    private ConfigurableApplicationContext start(Class<?> bean, String... properties) {
        return TestApplications.run(new SpringApplicationBuilder(Application.class, bean),
                this.cluster.properties(properties));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cron=0 0 2 * *                              | must consist of 6 fields
            cron=0 0 0 30 2 *                           | is never due
            zone=Berlin                                 | Unknown time-zone ID: Berlin
            rate=5s                                     | exactly one of
            cron=;rate=5000                             | needs a unit
            cron=;rate=0s                               | at least 1 ms
            name=a/b                                    | must consist of
            name=other                                  | is also used by
            hub=billing                                 | must name one of the hubs
            """)
    void invalidAnnotationStopsTheStart(String properties, String problem) {
        assertThatException().isThrownBy(() -> start(Configurable.class, properties.split(";")))
            .withMessageContainingAll("$Configurable.", problem);
    }

    @ParameterizedTest
    @ValueSource(classes = { WithParameter.class, WithResult.class, Asynchronous.class, AlsoScheduled.class,
            Prototype.class })
    void unusableMethodStopsTheStartWithAReport(Class<?> bean, CapturedOutput output) {
        assertThatException().isThrownBy(() -> start(bean));
        assertThat(output).contains("APPLICATION FAILED TO START", bean.getName() + ".run cannot be scheduled");
    }

    @ParameterizedTest
    @ValueSource(strings = { "spring.aop.proxy-target-class=true", "spring.main.lazy-initialization=true",
            "processhub.hubs.billing.hub-id=billing;processhub.hubs.feeds.hub-id=feeds;hub=billing" })
    void methodRunsInItsTransactionAndOrdinarySchedulesAreUntouched(String properties) {
        try (ConfigurableApplicationContext context = start(Transactions.class, properties.split(";"))) {
            Set<String> seen = context.getBean(Transactions.class).seen;
            await().until(() -> seen.size() == 2);
            assertThat(seen).containsExactlyInAnyOrder("in a transaction: true", "scheduling-1");
        }
    }

    @Test
    void applicationCannotStartAChildAsASchedule() {
        try (ConfigurableApplicationContext context = start(Configurable.class)) {
            assertThat(context.getBean(ProcessHubTemplate.class)
                .start(ChildSpec.of("copy", "@schedule/job", null))
                .join()
                .errors()).singleElement()
                .satisfies((error) -> assertThat(error.message()).contains("reserved for schedules"));
        }
    }

    @Test
    void newScheduleCountsFromTheStartOfTheApplicationUnlessItsStateWasDeleted() {
        try (ConfigurableApplicationContext context = start(LateChild.class)) {
            LateChild application = context.getBean(LateChild.class);
            ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
            LateChild.clock.advance(Duration.ofMinutes(1));
            application.mayCreate.complete(null);
            Jobs.awaitNext(hub, "job", "12:02");
            assertThat(application.runs).containsExactly(Instant.parse("2027-01-10T12:01:00Z"));

            hub.stop("@schedule/job").join();
            Jobs.awaitNext(hub, "job", "12:02");
            assertThat(application.runs).hasSize(1);
        }
    }

    @PlainApplication
    static class Application {

    }

    static class Configurable {

        @HubScheduled(name = "${name:job}", cron = "${cron:0 0 2 * * *}", zone = "${zone:}", fixedRate = "${rate:}",
                hub = "${hub:}")
        void run() {
        }

        @HubScheduled(name = "other", fixedDelay = "1h")
        void other() {
        }

    }

    /** Delays the creation of the schedule's child. */
    static class LateChild implements InstantiationAwareBeanPostProcessor {

        static final TestClock clock = new TestClock(Instant.parse("2027-01-10T12:00:30Z"));

        final CompletableFuture<Void> mayCreate = new CompletableFuture<>();

        final List<Instant> runs = new CopyOnWriteArrayList<>();

        @Bean
        static Clock clock() {
            return clock;
        }

        @Override
        public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String name) {
            if (type == ScheduleChild.class) {
                this.mayCreate.join();
            }
            return null;
        }

        @HubScheduled(name = "job", cron = "0 * * * * *", zone = "UTC")
        void run(ScheduledRun run) {
            this.runs.add(run.scheduledTime());
        }

    }

    static class WithParameter {

        @HubScheduled(name = "job", fixedRate = "1s")
        void run(String text) {
        }

    }

    static class WithResult {

        @HubScheduled(name = "job", fixedRate = "1s")
        CompletableFuture<String> run() {
            return new CompletableFuture<>();
        }

    }

    static class Asynchronous {

        @Async
        @HubScheduled(name = "job", fixedRate = "1s")
        void run() {
        }

    }

    static class AlsoScheduled {

        @Scheduled(fixedRate = 1000)
        @HubScheduled(name = "job", fixedRate = "1s")
        void run() {
        }

    }

    @Scope("prototype")
    static class Prototype {

        @HubScheduled(name = "job", fixedRate = "1s")
        void run() {
        }

    }

    @EnableScheduling
    @EnableTransactionManagement
    @ImportAutoConfiguration(TaskSchedulingAutoConfiguration.class)
    static class Transactions {

        final Set<String> seen = ConcurrentHashMap.newKeySet();

        @Bean
        JdbcTransactionManager transactionManager() {
            return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        }

        /** The declared type hides the annotation, and the proxy is a JDK proxy. */
        @Bean
        @Lazy(false)
        Runnable job() {
            return new TransactionalJob(this.seen);
        }

        @Scheduled(fixedRate = 10)
        void ordinary() {
            this.seen.add(Thread.currentThread().getName());
        }

    }

    record TransactionalJob(Set<String> seen) implements Runnable {

        @Override
        @Transactional
        @HubScheduled(name = "job", fixedDelay = "1h", hub = "${hub:}")
        public void run() {
            this.seen.add("in a transaction: " + TransactionSynchronizationManager.isActualTransactionActive());
        }

    }

}
