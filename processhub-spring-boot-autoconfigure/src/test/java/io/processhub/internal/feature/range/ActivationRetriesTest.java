package io.processhub.internal.feature.range;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import io.processhub.ChildKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("entities")
class ActivationRetriesTest {

    private static final ChildKey KEY = ChildKey.of("a");

    private static final Duration IDLE = Duration.ofMinutes(10);

    private final ActivationRetries retries = new ActivationRetries();

    private boolean failsAt(int second) {
        return this.retries.ended(KEY, true, Instant.ofEpochSecond(second), IDLE);
    }

    @Test
    void delayGrowsUntilTheEntityWouldBeIdle() {
        this.retries.continues(KEY);
        List<Integer> attempts = new ArrayList<>();
        for (int second = 0; second < 1000; second++) {
            if (this.retries.isDue(KEY, Instant.ofEpochSecond(second))) {
                attempts.add(second);
                if (!failsAt(second)) {
                    break;
                }
            }
        }
        assertThat(attempts).startsWith(0, 1, 2, 4, 8, 16, 32, 62).endsWith(572, 602);
    }

    @Test
    void newAndPassivatedEntitiesAreNotRetried() {
        assertThat(failsAt(0)).isFalse();
        this.retries.continues(KEY);
        assertThat(this.retries.ended(KEY, false, Instant.EPOCH, IDLE)).isFalse();
        assertThat(failsAt(1)).isFalse();
    }

}
