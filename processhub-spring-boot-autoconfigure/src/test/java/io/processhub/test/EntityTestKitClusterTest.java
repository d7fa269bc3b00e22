package io.processhub.test;

import java.time.Clock;
import java.time.Duration;

import io.processhub.PlainApplication;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

class EntityTestKitClusterTest {

    @Test
    void clockOfTheTestPassivatesAnEntityAndFiresItsAlarm() {
        TestClock clock = new TestClock();
        try (ClusterTestKit cluster = ClusterTestKit.of(Library.class)
            .properties("spring.main.web-application-type=none")
            .clock(clock)
            .start(2)) {
            cluster.hub().entity(LoanApi.class, "42").borrow(Duration.ofDays(14));
            assertThat(cluster.awaitActive(Loan.class, "42").bean(Clock.class)).isSameAs(clock);
            clock.advance(Duration.ofMinutes(10));
            cluster.awaitPassivated(LoanApi.class, "42");
            clock.advance(Duration.ofDays(14));
            cluster.awaitActive(LoanApi.class, "42");
            await().until(() -> cluster.hub().entity(LoanApi.class, "42").charge(0) == 1);
            assertThatIllegalArgumentException().isThrownBy(() -> cluster.awaitActive(Runnable.class, "42"))
                .withMessageContaining("exactly one entity type");
            assertThatIllegalStateException().isThrownBy(() -> cluster.clock(clock));
        }
    }

    @PlainApplication
    @Import(Loan.class)
    static class Library {

        @Bean
        @Primary
        Clock clock() {
            return Clock.systemUTC();
        }

    }

}
