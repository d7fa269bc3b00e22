package io.processhub.internal.execution.entity;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

@Tag("entities")
@Tag("configuration")
@Tag("extended")
class EntityStartupClusterTest {

    @AutoClose
    private final TestApplications applications = new TestApplications();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            wallet.idle=soon                           | invalid idleTimeout
            wallet.idle=10                             | has no unit
            wallet.idle=0s                             | out of range
            processhub.max-active-entities=0           | expected: 1 or more
            processhub.save-timeout=0s                 | expected: more than 0
            """)
    void invalidSettingFailsTheStartup(String property, String message) {
        assertThatException().isThrownBy(() -> this.applications.start(Wallets.class, property))
            .withStackTraceContaining(message);
    }

    @Test
    void entityKnowsItsIdInItsConstructor() {
        ProcessHubTemplate hub = this.applications.start(WithId.class).getBean(ProcessHubTemplate.class);
        assertThat(hub.entity(Identified.class, "EUR/USD").id()).isEqualTo("EUR/USD");
    }

    @Test
    void entityWithRunFailsTheStartup() {
        assertThatException().isThrownBy(() -> this.applications.start(WithRun.class))
            .withStackTraceContaining("has an idleTimeout and a run method");
    }

    @Test
    void transactionalRecordFailsTheStartupIfItCannotBeProxied() {
        assertThatException().isThrownBy(() -> this.applications.start(WithTransactionalRecord.class))
            .withStackTraceContaining("is a record or a final class");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void transactionalStateWithoutAStoreIsReportedAndCanStillBeRead(CapturedOutput output) {
        ProcessHubTemplate hub = this.applications
            .start(WithTransactionalRecord.class, "spring.aop.proxy-target-class=false")
            .getBean(ProcessHubTemplate.class);
        assertThat(output).contains("Child type 'reader' uses @Transactional", "spring.datasource.url");
        assertThat(hub.entity(Ticks.class, "a").getAsLong()).isEqualTo(7);
    }

    @HubProcess(value = "reader", idleTimeout = "1m")
    record TransactionalRecord(State<Long> state) implements Ticks {
        @Override
        @Transactional
        public long getAsLong() {
            return this.state.orElse(7L);
        }
    }

    @EnableAutoConfiguration
    @Import({ TransactionalRecord.class, TestApplications.Database.class })
    static class WithTransactionalRecord {

    }

    @Test
    void scheduledMethodRunsInTheMailboxAndDoesNotKeepAnEntityActive() {
        ProcessHubTemplate hub = this.applications.start(WithSchedule.class).getBean(ProcessHubTemplate.class);
        await().until(() -> hub.entity(Ticks.class, "a").getAsLong() > 2);
        await().pollInterval(Duration.ofMillis(20)).until(() -> hub.children().isEmpty());
        assertThat(Ticking.threads).allMatch((name) -> name.endsWith("/call"));
    }

    @EnableAutoConfiguration
    @Import(Busy.class)
    static class WithRun {

    }

    @HubProcess(value = "busy", idleTimeout = "1m")
    static class Busy implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) {
        }

    }

    @EnableAutoConfiguration
    @EnableScheduling
    @Import(Ticking.class)
    static class WithSchedule {

    }

    interface Ticks extends LongSupplier {

    }

    @HubProcess(value = "ticking", idleTimeout = "300ms")
    static class Ticking implements Ticks {

        static final Queue<String> threads = new ConcurrentLinkedQueue<>();

        @Scheduled(fixedDelay = 20)
        void tick() {
            threads.add(Thread.currentThread().getName());
        }

        @Override
        public long getAsLong() {
            return threads.size();
        }

    }

    interface Identified {

        String id();

    }

    @PlainApplication
    @Import(Quote.class)
    static class WithId {

    }

    @HubProcess(value = "quote", idleTimeout = "1m")
    static class Quote implements Identified {

        private final String id;

        Quote(ChildContext<Void> child) {
            this.id = child.entityId();
        }

        @Override
        public String id() {
            return this.id;
        }

    }

}
