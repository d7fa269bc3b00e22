package io.processhub.internal.core.registry;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("cluster")
class DigestComparisonTest {

    @Test
    void bucketThatKeepsChangingIsNotSentAtEveryComparison() {
        DigestComparison comparison = new DigestComparison(Duration.ZERO);
        assertThat(LongStream.rangeClosed(1, 12)
            .filter((round) -> comparison
                .different(Collections.nCopies(RegistryView.BUCKETS, round),
                        Collections.nCopies(RegistryView.BUCKETS, -round), Instant.ofEpochSecond(round))
                .get(0)))
            .containsExactly(4L, 8L, 12L);
    }

}
