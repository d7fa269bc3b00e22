package io.processhub.internal.support.json;

import java.io.IOException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.Json;
import io.processhub.MessageReceiver;
import io.processhub.State;
import io.processhub.StateVersion;
import io.processhub.internal.execution.type.ArgsJson;
import io.processhub.internal.feature.message.MessageEncoder;
import io.processhub.test.ChildTestKit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

/** A big number that is declared as an object keeps its class, whatever its digits. */
@Tag("state")
@Tag("calls")
@Tag("messages")
class UntypedNumbersTest {

    private static final String STORED = "{\"values\":{\"price\":19.90,\"big\":100000000000000000000}}";

    @AutoClose
    private final ChildTestKit kit = ChildTestKit.entity(Shelf.class, "1").stateJson(STORED).start();

    private final Api api = this.kit.client(Api.class);

    static Stream<Number> numbers() {
        return Stream
            .<Stream<? extends Number>>of(
                    Stream
                        .of("19.90", "19.99", "20", "0", "-0.5", "0.0", "1E+3", "1.0E+10", "1.0E-7",
                                "12345678901234567.891", "100000000000000000000", "1E+400")
                        .map(BigDecimal::new),
                    Stream.of(BigInteger.ONE, BigInteger.valueOf(Long.MIN_VALUE), BigInteger.TEN.pow(30)),
                    Stream.of(19.99, 1.0E10, 1.0E-7, 20, Long.MAX_VALUE))
            .flatMap((numbers) -> numbers);
    }

    @ParameterizedTest
    @MethodSource("numbers")
    void numberKeepsItsClassAndDigitsInCallsAndStates(Number number) {
        Map<String, Object> nested = Map.of("rows", List.of(Map.of("sum", number, "count", 20, "rate", 19.99)));
        assertThat(this.api.echo(number)).isEqualTo(number);
        assertThat(this.api.echo(nested)).isEqualTo(nested);
        assertThat(this.api.echoNumber(number)).isEqualTo(number);
        assertThat(this.api.echoAll(List.of(number))).containsExactly(number);
        this.api.store(nested);
        assertThat(read(this.kit.savedJson().orElseThrow(), Values.class)).isEqualTo(new Values(nested));
    }

    @ParameterizedTest
    @MethodSource("numbers")
    void numberKeepsItsClassAndDigitsInMessagesAndArguments(Number number) {
        Values values = new Values(Map.of("a", number));
        Type[] types = { Object.class, Values.class };
        String message = ValueJson.PLAIN.writeAllStored(new Object[] { number, values }, types);
        assertThat(ValueJson.PLAIN.readAll(message, types, (_, _) -> true)).containsExactly(number, values);
        assertThatNoException().isThrownBy(() -> encode(number));
        ArgsJson args = new ArgsJson(ValueJson.PLAIN);
        Map.of(Object.class, number, Number.class, number, Values.class, values, Box.class, new Box<>(number))
            .forEach((type, value) -> assertThat(
                    args.decode(args.encode(value, ResolvableType.forClass(type)), ResolvableType.forClass(type)))
                .isEqualTo(value));
    }

    @ParameterizedTest
    @MethodSource("numbers")
    void readerOfAskMayDeclareTheTypeOrNot(Number number) {
        try (ChildTestKit untyped = ChildTestKit.entity(Untyped.class, "1").start();
                ChildTestKit typed = ChildTestKit.entity(Typed.class, "1").start()) {
            assertThat(untyped.ask(number, Object.class)).isEqualTo(number);
            assertThat(untyped.ask(List.of(Map.of("a", number)), Object.class)).isEqualTo(List.of(Map.of("a", number)));
            assertThat(untyped.ask(number, String.class)).isEqualTo(number.toString());
            assertThat(typed.ask(number, Object.class)).isEqualTo(new BigDecimal(number.toString()));
        }
    }

    @Test
    void laterReleaseMayDeclareAnIntegralType() {
        BigDecimal large = new BigDecimal(Long.MAX_VALUE);
        String json = ValueJson.PLAIN.writeAllStored(
                new Object[] { Map.of("count", BigInteger.TWO, "sum", large, "big", BigInteger.TEN) },
                new Type[] { Object.class });
        assertThat(ValueJson.PLAIN.readAll(json, new Type[] { Totals.class }, (_, _) -> true))
            .containsExactly(new Totals(2, Long.MAX_VALUE, BigInteger.TEN));
    }

    @Test
    void numberWithADeclaredTypeIsWrittenPlainly() {
        assertThat(ValueJson.PLAIN.write(new Totals(1, 2, BigInteger.TEN), Object.class))
            .isEqualTo("{\"count\":1,\"sum\":2,\"big\":10}");
        assertThat(ValueJson.PLAIN.write(new BigDecimal("19.99"), BigDecimal.class)).isEqualTo("19.99");
    }

    @ParameterizedTest
    @MethodSource("numbers")
    void numberKeepsItsClassThroughARollbackAndAMigration(Number number) throws IOException {
        JsonStateSerializer json = new JsonStateSerializer(ValueJson.PLAIN);
        Map<String, Object> values = Map.of("a", number);
        byte[] stored = json.serialize(new MoreValues(values, number), MoreValues.class);
        byte[] rolledBack = json.keepUnknownFields(stored, json.read(stored, Values.class, true),
                json.serialize(new Values(values), Values.class), Values.class);
        assertThat(json.deserialize(rolledBack, MoreValues.class)).isEqualTo(new MoreValues(values, number));
        assertThat(json.deserialize(stored, Migrated.class)).isEqualTo(new Migrated(values, new BigDecimal("0.5")));
    }

    /** Other programs, and earlier versions, see an ordinary number of the same value. */
    @ParameterizedTest
    @MethodSource("numbers")
    void jsonHasTheSameValueAndIdempotencyFingerprint(Number number) {
        Type[] types = { Object.class };
        String json = ValueJson.PLAIN.writeAll(new Object[] { number }, types);
        assertThat(CanonicalArguments.canonical(ValueJson.PLAIN.tree(json), types))
            .isEqualTo(CanonicalArguments.canonical(ValueJson.PLAIN.tree("[" + number + "]"), types));
    }

    @Test
    void numberThatWasReadFromJsonCanBeWrittenAgain() {
        this.api.touch();
        assertThat(this.kit.savedJson().orElseThrow()).contains("19.90", "100000000000000000000", "0.5");
        assertThat(new ArgsJson(ValueJson.PLAIN).encode(new Json(STORED), ResolvableType.forClass(Values.class)))
            .isEqualTo(new Json(STORED));
        assertThat(new ArgsJson(ValueJson.PLAIN).encode(new Json("1.50"), ResolvableType.forClass(Object.class)))
            .isEqualTo(new Json("1.50"));
    }

    private static Object read(String json, Class<?> type) {
        return ValueJson.PLAIN.read(json, type);
    }

    private static void encode(Number number) {
        new MessageEncoder(ValueJson.PLAIN, 1000, (_, _) -> ChildKey.of("a"), (_, name) -> name).encode(
                HubMessage.toEntity(Api.class, "1", (to) -> to.echo(number)), "sender", Instant.EPOCH, (_) -> Map.of());
    }

    record Values(Map<String, Object> values) {
    }

    record MoreValues(Map<String, Object> values, Object added) {
    }

    @StateVersion(value = 2, migration = AddsARate.class)
    record Migrated(Map<String, Object> values, Object rate) {
    }

    static class AddsARate implements StateVersion.Migration {

        @Override
        public void migrate(int storedVersion, Map<String, Object> json) {
            json.put("rate", new BigDecimal("0.5"));
        }

    }

    record Totals(int count, long sum, BigInteger big) {
    }

    record Box<T>(T content) {
    }

    @HubEntity("untyped")
    record Untyped() implements MessageReceiver<Object> {

        @Override
        public Object receive(Object message) {
            return message;
        }

    }

    @HubEntity("typed")
    record Typed() implements MessageReceiver<BigDecimal> {

        @Override
        public Object receive(BigDecimal message) {
            return message;
        }

    }

    interface Api {

        void store(Map<String, Object> values);

        Object echo(Object value);

        Number echoNumber(Number value);

        List<Number> echoAll(List<Number> values);

        void touch();

    }

    @HubEntity("shelf")
    record Shelf(State<Values> state) implements Api {

        @Override
        public void store(Map<String, Object> values) {
            this.state.set(new Values(values));
        }

        @Override
        public Object echo(Object value) {
            return value;
        }

        @Override
        public Number echoNumber(Number value) {
            return value;
        }

        @Override
        public List<Number> echoAll(List<Number> values) {
            return values;
        }

        @Override
        public void touch() {
            Map<String, Object> values = new HashMap<>(this.state.get().values());
            values.put("rate", 0.5);
            this.state.set(new Values(values));
        }

    }

}
