package io.processhub.internal.execution.type;

import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.Json;
import io.processhub.internal.execution.type.CommonTypes.Feed;
import io.processhub.internal.execution.type.CommonTypes.Idle;
import io.processhub.internal.execution.type.CommonTypes.Side;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.processhub.internal.execution.type.CommonTypes.types;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests how arguments are bound to a child type, and which are rejected. */
@Tag("supervision")
class ChildArgumentsTest {

    private static final Feed.Args ARGS = new Feed.Args("EURUSD", Duration.ofMillis(250), Side.BID,
            ZonedDateTime.parse("2026-01-02T03:04:05+01:00[Europe/Berlin]"), List.of(new Feed.Level(1, "a")));

    @Test
    void typedArgumentsSurviveRoundTrip() throws Exception {
        SpringChildTypes types = types(Feed.class);
        ChildSpec spec = ChildSpec.of("a", Feed.class, ARGS);
        assertThat(types.create(spec.args(types.encode(spec))).args()).isEqualTo(ARGS);
        assertThat(types.create(spec).args()).isEqualTo(ARGS);
    }

    @Test
    void argumentsAreTheSameInWhateverOrderASetWasWritten() {
        SpringChildTypes types = types(Basket.class);
        ChildSpec spec = ChildSpec.of("a", "basket", new Json("{\"fruit\":[\"apple\",\"pear\"],\"layers\":[1,2]}"));
        assertThat(types.isSame(spec, new Json("{\"fruit\":[\"pear\",\"apple\"],\"layers\":[1,2]}"))).isTrue();
        assertThat(types.isSame(spec, new Json("{\"fruit\":[\"apple\",\"pear\"],\"layers\":[2,1]}"))).isFalse();
        assertThat(types.isSame(spec, new Json("{\"fruit\":7}"))).isFalse();
    }

    @Test
    void jsonAndMapsBindToTheType() throws Exception {
        SpringChildTypes types = types(Feed.class);
        Feed.Args expected = new Feed.Args("EURUSD", Duration.ofMillis(250), null, null, null);
        Object map = Map.of("symbol", "EURUSD", "poll", "250ms");
        Object json = new Json("{\"symbol\": \"EURUSD\", \"poll\": \"PT0.25S\"}");
        for (Object args : List.of(map, json)) {
            Json encoded = types.encode(ChildSpec.of("a", "feed", args));
            assertThat(types.create(ChildSpec.of("a", "feed", encoded)).args()).isEqualTo(expected);
        }
    }

    @Test
    void typesWithoutArgumentsTakeNone() throws Exception {
        SpringChildTypes types = types(Idle.class);
        Json none = types.encode(ChildSpec.of("a", Idle.class));
        assertThat(none).isEqualTo(Json.NULL);
        assertThat(types.create(ChildSpec.of("a", "idle", none)).args()).isNull();
        assertThatExceptionOfType(ChildTypes.InvalidArgsException.class)
            .isThrownBy(() -> types.encode(ChildSpec.of("a", "idle", Map.of("x", 1))))
            .withMessage("the child type takes no arguments, but received {x=1}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`',
            textBlock = """
                    {"symbol": "A", "pol": 1}                           | pol: no such property (expected: one of [symbol, poll, side, at, levels]; did you mean 'poll'?)
                    {"symbol": "A", "poll": 1, "sid": "BID"}            | sid: no such property (expected: one of [at, levels, poll, side, symbol]; did you mean 'side'?)
                    {"symbol": "A", "poll": "soon"}                     | poll: "soon" (expected: a duration such as 250ms or PT0.25S)
                    {"symbol": "A", "poll": "1s", "side": "LEFT"}       | side: "LEFT" (expected: one of [BID, ASK])
                    {"symbol": "A", "poll": "1s", "levels": 7}          | levels: 7 (expected: a list)
                    {"symbol": "A", "poll": "1s", "levels": [{"n":"x"}]} | levels[0].n: "x" (expected: int)
                    {"symbol": "A", "poll": "1s", "levels": [{"n":-1}]} | levels[0].n: -1 (expected: 0 or more)
                    {"symbol": "A", "poll": "-1s"}                      | poll: PT-1S (expected: more than 0)
                    [1, 2]                                              | [1,2] (expected: an object with symbol, poll, side, at, levels)
                    "text"                                              | "text" (expected: an object with symbol, poll, side, at, levels)
                    null                                                | no arguments were given (expected: an object with symbol, poll, side, at, levels)
                    {"symbol":                                          | {"symbol": is not valid JSON: Unexpected end-of-input within/between Object entries
                    """)
    void invalidArgumentsAreRejectedWithPropertyName(String json, String message) {
        SpringChildTypes types = types(Feed.class);
        assertThatExceptionOfType(ChildTypes.InvalidArgsException.class)
            .isThrownBy(() -> types.encode(ChildSpec.of("a", "feed", new Json(json))))
            .withMessage(message);
    }

    @Test
    void unserializableOrMismatchedObjectsAreRejected() {
        SpringChildTypes types = types(Feed.class);
        assertThatExceptionOfType(ChildTypes.InvalidArgsException.class)
            .isThrownBy(() -> types.encode(ChildSpec.of("a", "feed", new Endless())))
            .withMessageStartingWith(Endless.class.getName() + " cannot be serialized as JSON: ");
        assertThatExceptionOfType(ChildTypes.InvalidArgsException.class)
            .isThrownBy(() -> types.encode(ChildSpec.of("a", "feed", 42)))
            .withMessage("42 (expected: an object with symbol, poll, side, at, levels)");
    }

    @Test
    void unknownPropertiesAreIgnoredWhenChildIsCreated() throws Exception {
        Json newer = new Json(
                "{\"symbol\": \"A\", \"poll\": \"PT1S\", \"side\": null, \"at\": null, \"levels\": null, \"added\": true}");
        assertThat(types(Feed.class).create(ChildSpec.of("a", "feed", newer)).args())
            .isEqualTo(new Feed.Args("A", Duration.ofSeconds(1), null, null, null));
    }

    @HubProcess("basket")
    static class Basket implements ChildProcess<Basket.Args> {

        record Args(Set<String> fruit, List<Integer> layers) {
        }

        @Override
        public void run(ChildContext<Basket.Args> child) {
        }

    }

    static class Endless {

        public Endless getSelf() {
            return this;
        }

    }

}
