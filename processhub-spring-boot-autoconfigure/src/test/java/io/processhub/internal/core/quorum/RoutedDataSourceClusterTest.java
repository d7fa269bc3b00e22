package io.processhub.internal.core.quorum;

import java.util.List;
import java.util.Map;

import javax.sql.DataSource;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.Counters;
import io.processhub.support.Counters.CounterApi;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the preset in an application whose primary data source is a router. */
@Tag("quorum")
@Tag("database")
@Tag("extended")
@Tag("long")
class RoutedDataSourceClusterTest {

    @Test
    void survivorReachesTheArbiterAndTakesOver() {
        try (TestDatabase server = TestDatabase.postgres();
                TestApplications cluster = TestApplications.withPreset(server.url(),
                        "processhub.durability.initialize-schema=always")) {
            List<ProcessHubTemplate> hubs = cluster.startAll(2, Application.class);
            ProcessHubTemplate survivor = hubs.getLast();
            assertCountersReach(1, survivor);

            cluster.context(hubs.getFirst())
                .getBean("processHubHazelcastInstance", HazelcastInstance.class)
                .getLifecycleService()
                .terminate();

            await().until(() -> survivor.quorum().held() && survivor.quorum().required() == 1);
            assertCountersReach(2, survivor);
        }
    }

    private static void assertCountersReach(int count, ProcessHubTemplate hub) {
        for (int i = 0; i < 20; i++) {
            CounterApi counter = hub.entity(CounterApi.class, "c" + i);
            await().ignoreExceptions().until(() -> counter.add(0) == count - 1);
            assertThat(counter.add(1)).isEqualTo(count);
        }
    }

    @Import(Counters.Worker.class)
    static class Application {

        @Bean
        @Primary
        DataSource routed(@Qualifier("database") DataSource pool) {
            AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
                @Override
                protected Object determineCurrentLookupKey() {
                    return "main";
                }
            };
            router.setTargetDataSources(Map.of("main", pool));
            return router;
        }

    }

}
