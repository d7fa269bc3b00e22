package io.processhub.internal.spring.autoconfigure;

import java.util.UUID;

import javax.sql.DataSource;

import com.hazelcast.core.HazelcastInstance;
import com.zaxxer.hikari.HikariDataSource;
import io.processhub.ChildCallException;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.core.Ordered;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.samples.clinic.Clinic;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests that the hub depends only on those parts of an application that it uses. */
@Tag("configuration")
@Tag("database")
@Tag("variation")
class ApplicationFaultsClusterTest {

    @AutoClose
    private final TestApplications applications = new TestApplications();

    private ConfigurableApplicationContext start(Class<?> application) {
        return start(application, "single");
    }

    private ConfigurableApplicationContext start(Class<?> application, String joinMode) {
        return this.applications.start(application, "processhub.durability.store=jdbc",
                "processhub.cluster.join.mode=" + joinMode, "spring.main.lazy-initialization=true");
    }

    @Test
    void hubStopsWhenSpringDestroysItsDataSource() {
        ConfigurableApplicationContext context = start(Pools.class);
        ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
        assertThat(hub.entity(Counting.class, "1").add()).isOne();
        ((DefaultListableBeanFactory) context.getBeanFactory()).destroySingleton("used");
        assertThat(hub.isAlive()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = { "single", "database" })
    void unusedDataSourcesCanFailOrBeReplaced(String joinMode) {
        ConfigurableApplicationContext context = start(Pools.class, joinMode);
        ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
        Counting counter = hub.entity(Counting.class, "1");
        assertThat(counter.add()).isOne();
        assertThatThrownBy(() -> context.getBean("broken")).hasRootCauseMessage("unreachable");
        ((DefaultListableBeanFactory) context.getBeanFactory()).destroySingleton("replaced");
        assertThat(context.getBean(ProcessHubTemplate.class)).isSameAs(hub);
        assertThat(counter.add()).isEqualTo(2);
        assertThat(context.getBean("late")).isExactlyInstanceOf(HikariDataSource.class);
        assertThat(
                context.getBean(HazelcastConfiguration.OWN, HazelcastInstance.class).getLifecycleService().isRunning())
            .isTrue();
    }

    @Test
    void hubStartsBesideABrokenTemplateAndIsNotReadyOnceItHasLostItsCluster() {
        ConfigurableApplicationContext context = start(BrokenTemplate.class);
        ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
        assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
        context.getBean(HazelcastConfiguration.OWN, HazelcastInstance.class).getLifecycleService().terminate();
        await().until(() -> availability.getReadinessState() == ReadinessState.REFUSING_TRAFFIC);
        await().until(() -> availability.getLivenessState() == LivenessState.BROKEN);
        // Spring Boot publishes both at the end of its startup.
        AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
        AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
        await().until(() -> availability.getReadinessState() == ReadinessState.REFUSING_TRAFFIC
                && availability.getLivenessState() == LivenessState.BROKEN);
    }

    @Test
    void applicationMayBeInAPackageUnderSprings() {
        ConfigurableApplicationContext context = start(Sample.class);
        ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
        assertThat(hub.entity(Clinic.Visits.class, "1").add()).isOne();
        assertThatThrownBy(() -> hub.client(Ordered.class, "@entity/visits/1").getOrder())
            .hasFieldOrPropertyWithValue("reason", ChildCallException.Reason.NOT_SUPPORTED);
        await().untilTrue(context.getBean(Clinic.class).reminded);
    }

    interface Counting {

        long add();

    }

    @HubProcess(value = "transactional-counter", idleTimeout = "10m")
    static class Counter implements Counting {

        private final State<Long> count;

        Counter(State<Long> count) {
            this.count = count;
        }

        @Override
        @Transactional
        public long add() {
            return this.count.update(0L, (old) -> old + 1);
        }

    }

    @PlainApplication
    @EnableTransactionManagement(proxyTargetClass = true)
    @Import(Counter.class)
    static class Pools {

        @Bean
        @Primary
        DataSource used() {
            return pool();
        }

        @Bean
        DataSource late() {
            return pool();
        }

        @Bean
        @Lazy(false)
        DataSource replaced() {
            return pool();
        }

        @Bean
        DataSource broken() {
            throw new IllegalStateException("unreachable");
        }

        @Bean
        JdbcTransactionManager transactions(DataSource used) {
            return new JdbcTransactionManager(used);
        }

        private static DataSource pool() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
            return pool;
        }

    }

    static class BrokenTemplate extends Pools {

        @Bean
        JdbcTemplate reports(@Qualifier("broken") DataSource broken) {
            return new JdbcTemplate(broken);
        }

    }

    @Import(Clinic.class)
    static class Sample extends Pools {

    }

}
