package io.processhub.internal.spring.autoconfigure;

import io.processhub.internal.execution.transaction.TransactionManagerObserver;
import io.processhub.internal.execution.type.ChildEventListeners;
import io.processhub.internal.execution.type.ChildInjectionGuard;
import io.processhub.internal.execution.type.ChildScheduling;
import io.processhub.internal.member.hub.ChildrenLifecycle;
import io.processhub.internal.spring.autoconfigure.properties.ProcessHubProperties;
import io.processhub.internal.spring.autoconfigure.properties.StrictValueBindHandler;
import io.processhub.internal.spring.schedule.HubSchedules;
import io.processhub.internal.spring.schedule.ScheduleChild;
import io.processhub.internal.storage.connection.ConnectionReserve;
import io.processhub.internal.storage.jdbc.reserve.HikariReserves;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/** The beans of all hubs of an application, whether it has one hub or several. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(ProcessHubProperties.class)
@Import({ HazelcastConfiguration.Completion.class, HazelcastConfiguration.class, DisposableDatabase.Detector.class,
        HubRegistrar.class, HubBeans.Application.class, ChildrenLifecycle.class, ShutdownOrder.class,
        HubReadiness.class, ChildInjectionGuard.class, ChildEventListeners.class, ChildScheduling.class,
        HubSchedules.class, ScheduleChild.class })
public class HubConfiguration {

    @Bean
    static ConfigurationPropertiesBindHandlerAdvisor processHubMisreadValues() {
        return StrictValueBindHandler::ofHub;
    }

    @Bean
    static BeanFactoryPostProcessor processHubQualifiers(Environment environment) {
        return (beans) -> HubRegistrar.qualify(beans, environment);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.transaction.ConfigurableTransactionManager")
    static class Transactions {

        @Bean
        static TransactionManagerObserver processHubTransactionObserver(ObjectProvider<ConnectionReserve> reserve,
                ObjectProvider<ProcessHubProperties> properties) {
            return new TransactionManagerObserver(reserve::getIfUnique,
                    () -> properties.getObject().durability().timeLimit());
        }

    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = { "com.zaxxer.hikari.HikariDataSource", "org.springframework.jdbc.core.JdbcTemplate" })
    static class Pools {

        @Bean
        static HikariReserves processHubReserveConnections() {
            return new HikariReserves();
        }

    }

}
