package io.processhub.examples.trades;

import java.time.Duration;

import io.processhub.examples.trades.TradeFeed.Args;
import io.processhub.examples.trades.TradeFeed.Position;
import io.processhub.test.ChildTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("test-kits")
@Tag("state")
class TradeFeedTest {

    @Test
    void feedResumesFromCheckpoint() {
        Exchange exchange = (symbol, after) -> after + 1;
        try (ChildTestKit feed = ChildTestKit.of(new TradeFeed(exchange), new Args("EURUSD", Duration.ofSeconds(10)))) {
            feed.state(new Position(41)).start();
            feed.timePasses(Duration.ofSeconds(20));
            assertThat(feed.states()).containsExactly(new Position(42), new Position(43), new Position(44));
            assertThat(feed.ask("where are you?", Long.class)).isEqualTo(44);
        }
    }

    @Test
    void feedContinuesAfterAMove() {
        Exchange exchange = (symbol, after) -> after + 1;
        try (ChildTestKit feed = ChildTestKit.of(new TradeFeed(exchange), new Args("EURUSD", Duration.ofSeconds(10)))) {
            feed.state(new Position(43)).start().timePasses(Duration.ZERO);
            feed.move();
            try (ChildTestKit moved = ChildTestKit.of(new TradeFeed(exchange),
                    new Args("EURUSD", Duration.ofSeconds(10)))) {
                moved.state(feed.savedState().orElseThrow()).start().timePasses(Duration.ZERO);
                assertThat(moved.states()).containsExactly(new Position(45));
            }
        }
    }

}
