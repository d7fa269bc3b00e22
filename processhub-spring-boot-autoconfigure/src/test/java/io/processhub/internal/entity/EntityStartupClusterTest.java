package io.processhub.internal.entity;

import java.time.Duration;
import java.time.Instant;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.hazelcast.HazelcastSettings;
import io.processhub.internal.entity.Wallets.Money;
import io.processhub.internal.entity.Wallets.WalletApi;
import io.processhub.internal.hazelcast.HazelcastMember;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

@Tag("extended")
class EntityStartupClusterTest {

    @AutoClose
    private final TestApplications applications = new TestApplications();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            wallet.idle=soon                           | invalid idleTimeout
            wallet.idle=10                             | has no unit
            wallet.idle=0s                             | out of range
            processhub.redundancy.strategy=replication | cannot have replicas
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
    void newFeaturesWaitUntilTheLastOldNodeHasLeft() {
        ProcessHubTemplate hub = this.applications.start(Wallets.class).getBean(ProcessHubTemplate.class);
        hub.start(ChildSpec.of("a", "account", new Wallets.Account.Args(0))).join().orThrow();
        Money account = hub.client(Money.class, "a");
        Money keyed = hub.client(Money.class, "a", CallOptions.idempotent("key"));
        Config config = HazelcastConfigs.of(HazelcastSettings.DEFAULT.withClusterName(this.applications.cluster.name())
            .withPorts(this.applications.cluster.port(), 10));
        config.getMemberAttributeConfig().setAttribute("processhub.protocol", "1");
        HazelcastInstance old = HazelcastMember.start(config);
        try {
            await().atMost(TestApplications.LONG)
                .untilAsserted(() -> assertThatExceptionOfType(ChildCallException.class)
                    .isThrownBy(hub.entity(WalletApi.class, "a")::balance)
                    .withMessageContaining("every member"));
            assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> keyed.deposit(1))
                .withMessageContaining("every member");
            assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> account.wakeAt(Instant.EPOCH))
                .withMessageContaining("every member");
            assertThat(account.deposit(1)).isOne();
        }
        finally {
            old.shutdown();
        }
        await().atMost(TestApplications.LONG).ignoreExceptions().until(() -> keyed.deposit(1) == 2);
        assertThat(hub.entity(WalletApi.class, "a").deposit(1)).isOne();
    }

    @Test
    void scheduledMethodRunsInTheMailboxAndDoesNotKeepAnEntityActive() {
        ProcessHubTemplate hub = this.applications.start(WithSchedule.class).getBean(ProcessHubTemplate.class);
        await().atMost(TestApplications.LONG).until(() -> hub.entity(Ticks.class, "a").getAsLong() > 2);
        await().atMost(TestApplications.LONG).pollInterval(Duration.ofMillis(20)).until(() -> hub.children().isEmpty());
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
