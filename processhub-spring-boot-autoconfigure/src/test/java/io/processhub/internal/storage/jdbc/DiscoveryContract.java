package io.processhub.internal.storage.jdbc;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.processhub.CallOptions;
import io.processhub.Member;
import io.processhub.ProcessHubTemplate;
import io.processhub.Quorum;
import io.processhub.support.Counters.CounterApi;
import io.processhub.support.Counters.Web;
import io.processhub.support.Counters.Worker;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Forms a cluster through a database. */
@Tag("cluster")
@Tag("database")
abstract class DiscoveryContract {

    abstract String url();

    @Test
    @Tag("variation")
    void membersFindEachOtherDespiteStaleRowsAndARestore() {
        try (TestApplications cluster = TestApplications.withPreset(url(), "processhub.durability.table-prefix=FOUND_",
                "processhub.durability.initialize-schema=always", "processhub.cluster.ssl.key-rotation=1s")) {
            JdbcTemplate jdbc = cluster.jdbc();
            List<ProcessHubTemplate> hubs = new CopyOnWriteArrayList<>();
            Runnable start = () -> hubs.add(cluster.startHub(Worker.class));
            Race.run(start, start);
            await().until(() -> hubs.stream().allMatch((hub) -> hub.quorum().equals(new Quorum(true, 2, 2))));
            // A voter may still be cordoned in the other's view, and would take the range
            // later.
            await()
                .until(() -> hubs.stream().allMatch((hub) -> hub.members().stream().filter(Member::isUp).count() == 2));
            assertThat(hubs.getFirst().entity(CounterApi.class, "a").add(1)).isOne();
            long epoch = hubs.getFirst().find("@entity/counter/a").orElseThrow().epoch();

            // The backup lists only members that ended months ago, and no voters.
            jdbc.update("delete from FOUND_MEMBER");
            jdbc.update("update FOUND_RULING set ruling = 1, voters = '', confirmed_at = 1");
            jdbc.update("insert into FOUND_MEMBER values " + IntStream.range(0, 200)
                .mapToObj((i) -> "('old-" + i + "', 'hub-default', '127.0.0.1:1', 'node', false, '', 1)")
                .collect(Collectors.joining(",")));
            ProcessHubTemplate third = cluster.startHub(Web.class);

            await().until(() -> third.quorum().equals(new Quorum(true, 3, 3)));
            assertThat(third.entity(CounterApi.class, "a", CallOptions.defaults().withEntityType("counter")).add(1))
                .isEqualTo(2);
            assertThat(third.find("@entity/counter/a").orElseThrow().epoch()).as("not restarted").isEqualTo(epoch);
            String members = "select 1 from FOUND_MEMBER where cluster_name = 'hub-default'";
            await().untilAsserted(() -> assertThat(jdbc.queryForList(members)).hasSize(3));
            cluster.context(third).close();
            assertThat(jdbc.queryForList(members)).hasSize(2);
        }
    }

}
