package io.processhub.sample;

import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("project")
class HistoryTest {

    private static final JsonMapper JSON = JsonMapper.builder()
        .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
        .build();

    private static CallResult at(int second) {
        return new CallResult(Instant.ofEpochSecond(second), 200, 1, null);
    }

    private static CallResult failed(int second, String error) {
        return new CallResult(Instant.ofEpochSecond(second), 0, 1, error);
    }

    private static History of(CallResult... results) {
        return List.of(results).reversed().stream().reduce(History.NONE, History::with, History::with);
    }

    @Test
    void mergeKeepsSharedResultsOnce() {
        History both = of(at(5), at(2), at(1)).with(of(at(4), at(3), at(2), at(1)).paused(true));
        assertThat(both.results()).containsExactly(at(5), at(4), at(3), at(2), at(1));
        assertThat(both.calls()).isEqualTo(4);
        assertThat(both.paused()).isTrue();
    }

    @Test
    void onlyTheNewestAreKeptAndAllAreCounted() {
        History history = IntStream.rangeClosed(1, 100)
            .mapToObj((i) -> (i == 1) ? new CallResult(Instant.EPOCH, 503, 1, null) : at(i))
            .reduce(History.NONE, History::with, History::with);
        assertThat(history.results()).hasSize(History.MAX_RESULTS).startsWith(at(100), at(99));
        assertThat(history.calls()).isEqualTo(100);
        assertThat(history.up()).isEqualTo(99);
        assertThat(history.with(of(at(200))).results()).hasSize(History.MAX_RESULTS).startsWith(at(200), at(100));
    }

    @Test
    void historySurvivesJsonRoundTrip() {
        CallResult[] results = { at(9), failed(8, "no route to 東京"), failed(7, "no route to 東京"), failed(6, ""),
                new CallResult(Instant.ofEpochSecond(70), 503, 12, null), at(4), at(4) };
        History history = of(results).paused(true);
        History read = JSON.readValue(JSON.writeValueAsString(history), History.class);
        assertThat(read).isEqualTo(history);
        assertThat(read.results()).containsExactly(results);
        assertThat(JSON.readValue(JSON.writeValueAsString(History.NONE), History.class).results()).isEmpty();
    }

    @Test
    void aFullHistoryIsSmallWhetherItsTargetIsUpOrDown() {
        History up = History.NONE;
        History down = History.NONE;
        for (int call = 0; call < 100; call++) {
            int second = 1_800_000_000 + 300 * call;
            up = up.with(at(second));
            down = down.with(failed(second, CallResult.shortened("Invalid status line: " + "x".repeat(100_000))));
        }
        assertThat(JSON.writeValueAsBytes(up)).hasSizeLessThan(300);
        assertThat(JSON.writeValueAsBytes(down)).hasSizeLessThan(300 + CallResult.MAX_ERROR_LENGTH);
    }

    @Test
    void formatOfEarlierVersionsIsReadCompletely() {
        History history = of(new CallResult(Instant.EPOCH, 0, 2, "refused\nat once"), at(1));
        String kept = "{\"calls\":2,\"up\":1,\"paused\":false,\"results\":["
                + "{\"time\":\"1970-01-01T00:00:00Z\",\"status\":0,\"millis\":2,\"error\":\"refused at once\"},"
                + "{\"time\":\"1970-01-01T00:00:01Z\",\"status\":200,\"millis\":1,\"error\":null}]}";
        assertThat(JSON.readValue(kept, History.class)).isEqualTo(new History(history.log(), 2, 1, false, 0));
        String lengthy = "x".repeat(1000);
        assertThat(JSON.readValue(kept.replace("refused at once", lengthy), History.class).results().getFirst().error())
            .isEqualTo(lengthy);
        assertThat(JSON
            .readValue("{\"results\":[{\"time\":\"1970-01-01T00:00:01Z\",\"status\":200,\"millis\":1}]}", History.class)
            .results()).containsExactly(at(1));
    }

}
