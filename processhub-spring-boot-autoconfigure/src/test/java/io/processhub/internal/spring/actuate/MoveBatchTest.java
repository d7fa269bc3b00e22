package io.processhub.internal.spring.actuate;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

import io.processhub.ProcessHubEvent.MoveReason;
import io.processhub.Role;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link MoveBatch}. */
@Tag("actuator")
class MoveBatchTest {

    @Test
    void childThatMovesRepeatedlyCountsOnce() {
        List<MovePage.Move> moves = Stream.of("b", "a", "b")
            .map((id) -> new MovePage.Move(id, "first", "second", Instant.EPOCH, MoveReason.TAKEOVER, true, Role.ACTIVE,
                    1, null))
            .toList();
        assertThat(MoveBatch.of(moves)).singleElement().satisfies((batch) -> {
            assertThat(batch.count()).isEqualTo(2);
            assertThat(batch.ids()).containsExactly("a", "b");
        });
    }

    @Test
    void durationIsUnknownWhileAChildHasNotStarted() {
        assertThat(MoveBatch.of(List.of(takeover("a", 5L), takeover("b", null))).getFirst().tookMillis()).isNull();
        assertThat(MoveBatch.of(List.of(takeover("a", 5L), takeover("b", 9L))).getFirst().tookMillis()).isEqualTo(9);
    }

    private static MovePage.Move takeover(String id, @Nullable Long tookMillis) {
        return new MovePage.Move(id, "first", "second", Instant.EPOCH, MoveReason.TAKEOVER, false, Role.ACTIVE, 1,
                tookMillis);
    }

}
