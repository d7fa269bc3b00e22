package io.processhub;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.StartOptions.OnFailure;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Tag("supervision")
class StartOptionsTest {

    private static final StartOptions DEFAULTS = StartOptions.defaults();

    @Test
    void defaultsWaitTenSecondsRejectExistingIdsAndContinueOnFailure() {
        assertThat(DEFAULTS).isEqualTo(new StartOptions(Duration.ofSeconds(10), true, OnFailure.CONTINUE, true,
                Set.of(), Map.of(), Map.of(), false, false));
    }

    @Test
    void modifiersChangeOneOptionAndLeaveOriginalUnchanged() {
        StartOptions options = DEFAULTS.timeout(Duration.ofMinutes(1))
            .checkExisting(false)
            .onFailure(OnFailure.ROLLBACK)
            .logFailures(false)
            .tag("eu")
            .metadata("team", "a")
            .mapping("c", List.of("m:1"))
            .mapping(Map.of("d", List.of("m:2")));
        assertThat(options).isEqualTo(new StartOptions(Duration.ofMinutes(1), false, OnFailure.ROLLBACK, false,
                Set.of("eu"), Map.of("team", "a"), Map.of("c", List.of("m:1"), "d", List.of("m:2")), false, false));
        assertThat(options.afterCommit(true)).isNotEqualTo(options);
        assertThat(options.afterCommit(true).timeout(Duration.ofSeconds(1)).tag("x").afterCommit()).isTrue();
        assertThat(DEFAULTS.tags()).isEmpty();
        assertThat(DEFAULTS.checkExisting()).isTrue();
    }

    @Test
    void tagsAndMetadataAccumulateInSortedOrder() {
        StartOptions options = DEFAULTS.tag("c").tag("a").tag("b").tag("a").metadata("z", "1").metadata("y", "2");
        assertThat(options.tags()).containsExactly("a", "b", "c");
        assertThat(options.metadata().keySet()).containsExactly("y", "z");
        assertThat(options.metadata("z", "3").metadata()).containsEntry("z", "3");
    }

    @Test
    void constructorCopiesCollections() {
        Set<String> tags = new HashSet<>(List.of("a", "b"));
        Map<String, String> metadata = new HashMap<>(Map.of("k", "v"));
        StartOptions options = new StartOptions(Duration.ofSeconds(1), true, OnFailure.CONTINUE, true, tags, metadata,
                Map.of(), false, false);
        tags.clear();
        metadata.clear();
        assertThat(options.tags()).containsExactly("a", "b");
        assertThat(options.metadata()).containsEntry("k", "v");
    }

    @Test
    void returnedCollectionsAreUnmodifiable() {
        StartOptions options = DEFAULTS.tag("a").tag("b").metadata("k", "v");
        assertThatExceptionOfType(UnsupportedOperationException.class).isThrownBy(() -> options.tags().clear());
        assertThatExceptionOfType(UnsupportedOperationException.class).isThrownBy(() -> options.metadata().clear());
    }

}
