package io.processhub.internal.hazelcast.tls;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

import io.processhub.Member;
import io.processhub.ProcessHubTemplate;
import io.processhub.runtime.NotStoredException;
import io.processhub.support.Counters.CounterApi;
import io.processhub.support.Counters.Web;
import io.processhub.support.Counters.Worker;
import io.processhub.support.FixedPlacement;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("security")
@Tag("cluster")
class GeneratedKeysClusterTest {

    @Test
    void aKeyIsUsedOnlyAfterItHasBeenPublished() {
        GeneratedKeys keys = new GeneratedKeys(Duration.ZERO, (_) -> false);
        TlsContext first = keys.get();
        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(() -> keys.publish((_) -> {
                throw new NotStoredException("unavailable");
            })).isInstanceOf(NotStoredException.class);
        }
        Set<String> published = new HashSet<>();
        keys.publish(published::add);
        assertThat(keys.get()).isSameAs(first);
        keys.publish(published::add);
        assertThat(published).hasSize(1);
        assertThat(keys.get()).isNotSameAs(first);
        assertThat(keys.get().selfTest()).isNull();
    }

    @Tag("extended")
    @Test
    void membersConnectThroughTheAdvertisedPort() throws IOException {
        int port = FixedPlacement.ports();
        String advertised = "127.0.0.1:" + (port + 1);
        try (RecordingRelay relay = new RecordingRelay(port + 1, port);
                TestApplications cluster = TestApplications.withPreset(H2Databases.url())) {
            cluster.startHub(Worker.class, "processhub.cluster.port=" + port,
                    "processhub.cluster.advertised-address=" + advertised);
            ProcessHubTemplate web = cluster.startHub(Web.class, "processhub.cluster.call-only=true");
            assertThat(web.members()).extracting(Member::name).containsExactly(advertised);
            assertThat(web.entity(CounterApi.class, "confidential").add(1)).isOne();
            assertThat(relay.recorded()).isNotEmpty().doesNotContain("confidential");
        }
    }

}
