package io.processhub.internal.execution.entity;

import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.internal.hazelcast.HazelcastBackups;
import io.processhub.internal.spring.autoconfigure.HazelcastConfiguration;
import io.processhub.support.Counters;
import io.processhub.support.Counters.CounterApi;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Under {@code divergence}, both sides of a partition can claim a durable entity's row.
 */
@Tag("entities")
@Tag("quorum")
@Tag("transactions")
@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
class ContestedEntityClusterTest {

    private static final int ENTITIES = 120;

    private static final AtomicInteger activations = new AtomicInteger();

    @Test
    void callToAFencedInstanceChangesNothingAndIsRetriedIfItHasAKey(CapturedOutput output) {
        try (ClusterTestKit cluster = TestApplications.kit(Counters.Web.class, Polled.class)
            .properties("test.database=" + H2Databases.url(), "processhub.durability.store=jdbc")
            .start(3)) {
            ProcessHubTemplate hub = cluster.members().getFirst().hub();
            IntStream.range(0, ENTITIES).forEach((i) -> add(hub, i, true));
            await().until(() -> HazelcastBackups.areComplete(cluster.members()
                .getFirst()
                .context()
                .getBean(HazelcastConfiguration.OWN, HazelcastInstance.class)));
            int before = activations.get();

            cluster.split(cluster.members().getLast());
            await().until(() -> activations.get() > before + ENTITIES / 2);

            for (int i = 0; i < ENTITIES; i++) {
                boolean keyed = i % 2 == 0;
                try {
                    assertThat(add(hub, i, keyed)).isEqualTo(2);
                }
                catch (ChildCallException ex) {
                    assertThat(keyed).as("%s", ex).isFalse();
                    assertThat(ex.reason()).isEqualTo(ChildCallException.Reason.CHILD_STOPPED);
                    assertThat(add(hub, i, true)).isEqualTo(2);
                }
            }
            assertThat(output).contains("the other side of a network partition has started the child");
        }
    }

    private static int add(ProcessHubTemplate hub, int id, boolean keyed) {
        CallOptions options = keyed ? CallOptions.idempotent(UUID.randomUUID().toString()) : CallOptions.defaults();
        return hub.entity(CounterApi.class, "e" + id, options.withTimeout(TestApplications.LONG)).add(1);
    }

    @HubProcess(value = "polled", idleTimeout = "10m")
    static class Polled implements CounterApi {

        private final State<Integer> count;

        Polled(State<Integer> count) {
            this.count = count;
            activations.incrementAndGet();
        }

        @Scheduled(fixedDelay = 60_000)
        void poll() {
        }

        @Override
        public int add(int amount) {
            int sum = this.count.orElse(0) + amount;
            this.count.set(sum);
            return sum;
        }

    }

}
