package io.processhub.examples.auctions;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;

import io.processhub.CallOptions;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.examples.auctions.AuctionApi.BidRejected;
import io.processhub.examples.auctions.AuctionApi.Status;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/** Runs the auction from the manual. */
@Tag("entities")
@Tag("variation")
class AuctionClusterTest {

    @Test
    void acceptsOnlyHigherBidsAndClosesAtTheDeadline() {
        TestClock clock = new TestClock();
        Instant deadline = clock.instant().plus(Duration.ofHours(1));
        try (ClusterTestKit cluster = TestApplications.kit(AuctionHouse.class).clock(clock).start(2)) {
            ProcessHubTemplate hub = cluster.hub();
            hub.entity(AuctionApi.class, "lot-7").open(deadline);
            hub.entity(AuctionApi.class, "lot-7", CallOptions.idempotent("request-1")).bid("ada", 500);

            AuctionApi lot = cluster.members().getLast().hub().entity(AuctionApi.class, "lot-7");
            assertThatExceptionOfType(BidRejected.class).isThrownBy(() -> lot.bid("bob", 400))
                .withMessage("The highest bid is 500");
            lot.bid("bob", 600);
            assertThat(hub.entity(AuctionApi.class, "lot-7", CallOptions.idempotent("request-1")).bid("ada", 500))
                .isEqualTo(new Status("ada", 500, true));

            clock.advance(Duration.ofMinutes(10));
            cluster.awaitPassivated(AuctionApi.class, "lot-7");
            clock.advance(Duration.ofHours(1));
            assertThat(cluster.awaitActive(Auction.class, "lot-7").bean(Clock.class)).isSameAs(clock);
            await().until(() -> lot.status().equals(new Status("bob", 600, false)));
            assertThatExceptionOfType(BidRejected.class).isThrownBy(() -> lot.bid("ada", 700))
                .withMessage("The auction is not open");

            assertThatIllegalArgumentException().isThrownBy(() -> cluster.awaitActive(Runnable.class, "lot-7"))
                .withMessageContaining("exactly one entity type");
            assertThatIllegalStateException().isThrownBy(() -> cluster.clock(clock));
        }
    }

    @PlainApplication
    @Import(Auction.class)
    static class AuctionHouse {

        @Bean
        @Primary
        Clock clock() {
            return Clock.systemUTC();
        }

    }

}
