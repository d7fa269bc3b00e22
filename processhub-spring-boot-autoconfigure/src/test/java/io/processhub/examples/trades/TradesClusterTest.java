package io.processhub.examples.trades;

import java.time.Duration;

import io.processhub.ChildSpec;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("test-kits")
@Tag("state")
@Tag("extended")
class TradesClusterTest {

    @Test
    void feedResumesOnAnotherMemberAfterCrash() {
        try (ClusterTestKit cluster = ClusterTestKit.of(TradesApplication.class).start(2)) {
            cluster.hub()
                .start(ChildSpec.of("EUR/USD", TradeFeed.class, new TradeFeed.Args("EURUSD", Duration.ofMillis(10))))
                .join()
                .orThrow();
            TestMember first = cluster.awaitRunning("EUR/USD");
            await().until(() -> position(first) > 200);
            cluster.kill(first);
            TestMember second = cluster.awaitRunningElsewhere("EUR/USD", first);
            assertThat(position(second)).isGreaterThan(50);
        }
    }

    private static long position(TestMember member) {
        return member.hub().ask("EUR/USD", "where are you?", Long.class).join();
    }

}
