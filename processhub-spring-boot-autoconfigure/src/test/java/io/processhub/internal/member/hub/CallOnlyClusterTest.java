package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.ChildSpec;
import io.processhub.HubMessage;
import io.processhub.NoQuorumException;
import io.processhub.ProcessHubTemplate;
import io.processhub.Quorum;
import io.processhub.StoredEntities;
import io.processhub.support.Children;
import io.processhub.support.Counters.CounterApi;
import io.processhub.support.Counters.Web;
import io.processhub.support.Counters.Worker;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests a member that only calls, has no child types, and is older than all workers. */
@Tag("cluster")
@Tag("calls")
@Tag("messages")
@Tag("watches")
class CallOnlyClusterTest {

    private static final String CALL_ONLY = "processhub.cluster.call-only=true";

    @AutoClose
    private final TestApplications cluster = TestApplications.withPreset(H2Databases.url());

    @Test
    @Tag("variation")
    void itCallsSendsAndWatchesWhileWorkersComeAndGo() {
        ProcessHubTemplate web = this.cluster.startHub(Web.class, CALL_ONLY);
        CounterApi entity = web.entity(CounterApi.class, "a");
        StoredEntities<Integer> entities = web.entities(CounterApi.class, Integer.class);
        assertRetryable(() -> entity.add(1));
        assertRetryable(() -> web.send(CounterApi.class, "a", (counter) -> counter.add(1)));

        ProcessHubTemplate worker = this.cluster.startHub(Worker.class);
        Children.start(worker, ChildSpec.of("m", "meter", null), ChildSpec.of("brief", "meter", null));
        await().until(() -> web.find("brief").isPresent());
        Set<Integer> seen = ConcurrentHashMap.newKeySet();
        entities.watch("a", (state) -> state.ifPresent(seen::add));
        web.watch("m", Integer.class, (state) -> state.ifPresent(seen::add));
        assertThat(entity.add(1)).isOne();
        assertThat(web.client(CounterApi.class, "m").add(100)).isEqualTo(100);
        web.send(CounterApi.class, "a", (counter) -> counter.add(1));
        web.send(HubMessage.toChild(CounterApi.class, "m", (counter) -> counter.add(100)));
        worker.stop("brief").join();
        await().until(() -> seen.containsAll(List.of(2, 200)) && web.find("brief").isEmpty());
        assertThat(web.members()).isEqualTo(worker.members()).hasSize(1);
        assertThat(worker.quorum()).isEqualTo(new Quorum(true, 1, 1));
        assertThatThrownBy(() -> web.stop("m")).hasMessageContaining("call-only");

        this.cluster.context(worker).close();
        await().until(() -> web.members().isEmpty());
        CallOptions brief = CallOptions.defaults().withTimeout(Duration.ofMillis(200));
        assertRetryable(() -> web.entity(CounterApi.class, "a", brief).add(1));
        assertRetryable(() -> web.client(CounterApi.class, "m", Duration.ofMillis(200)).add(1));
        assertRetryable(() -> web.client(CounterApi.class, "unknown", Duration.ofMillis(200)).add(1));
        web.send(CounterApi.class, "a", (counter) -> counter.add(1));
        assertThat(entities.find("a")).contains(2);

        this.cluster.startHub(Worker.class);
        await().until(() -> seen.contains(3));
        assertThat(web.client(CounterApi.class, "m").add(100)).isEqualTo(300);
        assertThat(entity.add(1)).isEqualTo(4);
    }

    private static void assertRetryable(Runnable call) {
        assertThatExceptionOfType(ChildCallException.class).isThrownBy(call::run)
            .matches(ChildCallException::isRetrySafe)
            .matches(NoQuorumException::isCauseOf);
    }

}
