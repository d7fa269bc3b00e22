package io.processhub.internal.json;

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
import io.processhub.internal.message.MessageEncoder;
import io.processhub.internal.type.ArgsJson;
import io.processhub.test.ChildTestKit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The fate of a number that is declared as an object does not depend on its digits. */
@Tag("state")
@Tag("calls")
@Tag("messages")
class UntypedNumbersTest {

    private static final String STORED = "{\"values\":{\"price\":19.90,\"big\":100000000000000000000}}";

    @AutoClose
    private final ChildTestKit kit = ChildTestKit.entity(Shelf.class, "1").stateJson(STORED).start();

    private final Api api = this.kit.client(Api.class);

    static Stream<Number> numbers() {
        return Stream.concat(Stream.of("19.90", "19.99", "20", "1E+3", "12345678901234567.891").map(BigDecimal::new),
                Stream.of(BigInteger.ONE, BigInteger.TEN.pow(30)));
    }

    @ParameterizedTest
    @MethodSource("numbers")
    void bigNumberIsRejectedOnEveryPath(Number number) {
        String text = number.toString();
        boolean whole = number instanceof BigInteger;
        Stream
            .<ThrowingCallable>of(() -> this.api.store(text, whole), () -> this.api.reply(text, whole),
                    () -> this.api.takeObject(number), () -> this.api.takeNumber(number),
                    () -> this.api.takeAll(List.of(number)), () -> this.api.takeObject(Map.of("a", List.of(number))),
                    () -> encode(number),
                    () -> new ArgsJson(ValueJson.PLAIN).encode(number, ResolvableType.forClass(Object.class)),
                    () -> ValueJson.PLAIN.write(new Values(Map.of("a", number)), Object.class),
                    () -> new ArgsJson(ValueJson.PLAIN).encode(new Values(Map.of("a", number)),
                            ResolvableType.forClass(Values.class)))
            .forEach((path) -> assertThatThrownBy(path).hasMessageContaining("Declare its actual type"));
    }

    @ParameterizedTest
    @MethodSource("numbers")
    void receiverOfTellMayDeclareTheType(Number number) {
        for (Object message : List.of(number, List.of(number), new Box<>(number))) {
            assertThat(ValueJson.PLAIN.write(message, Object.class)).contains(number.toString());
        }
    }

    @ParameterizedTest
    @MethodSource("numbers")
    void askRejectsABigNumberUnlessItsReaderDeclaresTheType(Number number) {
        try (ChildTestKit untyped = ChildTestKit.entity(Untyped.class, "1").start();
                ChildTestKit typed = ChildTestKit.entity(Typed.class, "1").start()) {
            Stream
                .<ThrowingCallable>of(() -> untyped.ask(number, String.class),
                        () -> untyped.ask(List.of(Map.of("a", number)), String.class),
                        () -> typed.ask(number, Object.class), () -> typed.ask(number, Number.class))
                .forEach((path) -> assertThatThrownBy(path).hasMessageContaining("Declare its actual type"));
            assertThat(typed.ask(number, BigDecimal.class)).isEqualTo(new BigDecimal(number.toString()));
            assertThat(untyped.ask(19.99, String.class)).isEqualTo("Double");
        }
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

    private static void encode(Number number) {
        new MessageEncoder(ValueJson.PLAIN, 1000, (_, _) -> ChildKey.of("a"), (_, name) -> name).encode(
                HubMessage.toEntity(Api.class, "1", (to) -> to.takeObject(number)), "sender", Instant.EPOCH,
                (_) -> Map.of());
    }

    record Values(Map<String, Object> values) {
    }

    record Box<T>(T content) {
    }

    @HubEntity("untyped")
    record Untyped() implements MessageReceiver<Object> {

        @Override
        public Object receive(Object message) {
            return message.getClass().getSimpleName();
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

        void store(String number, boolean whole);

        Object reply(String number, boolean whole);

        void takeObject(Object value);

        void takeNumber(Number value);

        void takeAll(List<Number> values);

        void touch();

    }

    @HubEntity("shelf")
    record Shelf(State<Values> state) implements Api {

        @Override
        public void store(String number, boolean whole) {
            this.state.set(new Values(Map.of("price", reply(number, whole))));
        }

        @Override
        public Object reply(String number, boolean whole) {
            return whole ? new BigInteger(number) : new BigDecimal(number);
        }

        @Override
        public void takeObject(Object value) {
        }

        @Override
        public void takeNumber(Number value) {
        }

        @Override
        public void takeAll(List<Number> values) {
        }

        @Override
        public void touch() {
            Map<String, Object> values = new HashMap<>(this.state.get().values());
            values.put("rate", 0.5);
            this.state.set(new Values(values));
        }

    }

}
