package io.processhub.examples.trades;

import java.time.Duration;

import io.processhub.ChildSpec;
import io.processhub.ProcessHubTemplate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.convention.TestBean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("test-kits")
@Tag("calls")
@Tag("variation")
@SpringBootTest
class TradesApplicationTest {

    @TestBean
    Exchange exchange;

    static Exchange exchange() {
        return (symbol, after) -> 42;
    }

    @Test
    void feedReportsItsPosition(@Autowired ProcessHubTemplate hub) {
        hub.start(ChildSpec.of("EUR/USD", TradeFeed.class, new TradeFeed.Args("EURUSD", Duration.ofDays(1))))
            .join()
            .orThrow();
        await().untilAsserted(() -> assertThat(hub.ask("EUR/USD", "where are you?", Long.class).join()).isEqualTo(42));
        hub.stop("EUR/USD").join().orThrow();
    }

}
