package io.processhub.internal.support.json;

import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.processhub.ChildKey;
import io.processhub.Json;
import io.processhub.internal.execution.mailbox.IncomingArguments;
import io.processhub.internal.execution.type.ArgsJson;
import io.processhub.internal.storage.state.StateCodec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.JacksonException;

import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests every sample value on every local and remote serialization path. */
@Tag("state")
@Tag("calls")
class ValueJsonTest {

    private static final ValueJson JSON = ValueJson.PLAIN;

    private static final ArgsJson ARGS = new ArgsJson(JSON);

    static Stream<Field> samples() {
        return ValueSamples.fields();
    }

    @ParameterizedTest
    @MethodSource("samples")
    void childArgumentSurvivesRoundTrip(Field sample) {
        Object value = ValueSamples.value(sample);
        ResolvableType type = ResolvableType.forField(sample);
        Json json = ARGS.encode(value, type);
        assertThat(ARGS.decode(json, type)).isEqualTo(value);
        assertThat(ARGS.encode(json, type)).as("supplied as JSON").isEqualTo(json);
    }

    @ParameterizedTest
    @MethodSource("samples")
    void stateSurvivesRoundTrip(Field sample) {
        Object value = ValueSamples.value(sample);
        StateCodec states = new StateCodec(new JsonStateSerializer(ValueJson.PLAIN), 100_000);
        ChildKey key = new ChildKey("a");
        Type type = sample.getGenericType();
        assertThat(states.read(key, states.write(key, value, type), type)).isEqualTo(value);
    }

    @ParameterizedTest
    @MethodSource("samples")
    void callArgumentSurvivesLocalAndRemoteCalls(Field sample) {
        Object value = ValueSamples.value(sample);
        Type[] types = { sample.getGenericType() };
        IncomingArguments near = IncomingArguments.of(new Object[] { value }, types, JSON, true);
        assertThat(near.values(types)).containsExactly(value);
        assertThat(new IncomingArguments.Serialized(near.text(), JSON).values(types)).containsExactly(value);
    }

    @ParameterizedTest
    @MethodSource("samples")
    void replySurvivesRoundTrip(Field sample) {
        Object value = ValueSamples.value(sample);
        Type type = sample.getGenericType();
        assertThat(JSON.read(JSON.write(value, type), type)).isEqualTo(value);
    }

    static Stream<Object> refused() {
        return LossyValues.all();
    }

    @ParameterizedTest
    @MethodSource("refused")
    void valueThatWouldLoseItsDataIsRejected(Object value) {
        assertThatExceptionOfType(JacksonException.class)
            .isThrownBy(() -> JSON.read(JSON.write(value, value.getClass()), value.getClass()))
            .withMessageContaining(" would lose its data: Jackson cannot ")
            .withMessageContaining("Use a record, or a class with ");
    }

    interface Priced {

    }

    record Offered(@Nullable Priced item) implements Priced {
    }

    /** Has the shape that Lombok's {@code @Value @Builder} generates. */
    static final class Built {

        private final String name;

        private Built(Builder builder) {
            this.name = builder.name;
        }

        public String getName() {
            return this.name;
        }

        static final class Builder {

            private String name = "a";

        }

    }

    @SuppressWarnings("ClassCanBeStatic")
    final class Inner {

        public String name = "a";

    }

    @Test
    void errorExplainsWhyClassCannotBeInstantiated() {
        Map<Object, String> needs = Map.of(new Offered(new Offered(null)),
                "Priced is abstract and has no type information. Use a sealed interface ",
                new Built(new Built.Builder()), "Built cannot be created from JSON. Use a record, or ", new Inner(),
                "Inner cannot be created without an enclosing instance. Make the class static");
        needs.forEach((value, message) -> assertThatExceptionOfType(JacksonException.class)
            .isThrownBy(() -> JSON.read(JSON.write(value, value.getClass()), value.getClass()))
            .withMessageContaining(message));
    }

    /** A typical state class, with final collections that have only getters. */
    static final class Seen {

        private final List<String> names = new ArrayList<>(List.of("first"));

        private final List<String> constant = List.of("x");

        private final Map<String, Integer> counts = new HashMap<>();

        private int total;

        public List<String> getNames() {
            return this.names;
        }

        public List<String> getConstant() {
            return this.constant;
        }

        public Map<String, Integer> getCounts() {
            return this.counts;
        }

        public List<String> getSorted() {
            return this.names.stream().sorted().toList();
        }

        public int getTotal() {
            return this.total;
        }

        public void setTotal(int total) {
            this.total = total;
        }

    }

    record Basket(List<String> items) {

        public List<String> getSorted() {
            return this.items.stream().sorted().toList();
        }

    }

    @Test
    void finalCollectionsKeepTheirContents() {
        Seen seen = new Seen();
        seen.getNames().add("a");
        seen.getCounts().put("a", 2);
        seen.setTotal(2);
        assertThat(JSON.read(JSON.write(seen, Seen.class), Seen.class)).usingRecursiveComparison().isEqualTo(seen);
        Basket basket = new Basket(List.of("b", "a"));
        assertThat(JSON.read(JSON.write(basket, Basket.class), Basket.class)).isEqualTo(basket);
    }

    static final class Closed {

        private final List<String> names = List.of();

        public List<String> getNames() {
            return List.copyOf(this.names);
        }

    }

    @Test
    void objectWithoutWritablePropertiesIsRejected() {
        assertThatExceptionOfType(JacksonException.class)
            .isThrownBy(() -> JSON.read(JSON.write(new Closed(), Closed.class), Closed.class))
            .withMessageContaining("Closed would lose its data: Jackson cannot set its fields [names]");
    }

    @Test
    void mapKeysKeepTheirEarlierFormat() {
        Type tickers = ResolvableType.forClassWithGenerics(Map.class, SampleTypes.Ticker.class, Integer.class)
            .getType();
        assertThat(JSON.read("{\"EURUSD\":1}", tickers)).isEqualTo(Map.of(new SampleTypes.Ticker("EURUSD"), 1));
        assertThat(JSON.write(Map.of(new Name("a"), 1), Map.class)).isEqualTo("{\"a\":1}");
    }

    record Name(String text) {

        @Override
        public String toString() {
            return this.text;
        }

    }

    @Test
    void objectWithoutPropertiesSurvivesRoundTrip() {
        assertThat(JSON.read(JSON.write(new Refresh(), Refresh.class), Refresh.class)).isInstanceOf(Refresh.class);
    }

    static final class Refresh {

        @JsonIgnore
        final Instant made = Instant.now();

        @SuppressWarnings("unused")
        private final List<String> listeners = new ArrayList<>();

    }

    @JsonIgnoreProperties("password")
    record Login(String name, @Nullable String password) {
    }

    record Card(String holder, @Nullable String number) {

        @JsonIgnore
        public @Nullable String number() {
            return this.number;
        }

    }

    @JsonIgnoreProperties("pin")
    interface Locked {

    }

    record Door(String name, @Nullable String pin) implements Locked {
    }

    @Test
    void ignoredPropertiesAreOmittedFromLocalCallsToo() {
        assertThat(near(new Login("a", "secret"))).isEqualTo(new Login("a", null));
        assertThat(near(new Card("a", "4711"))).isEqualTo(new Card("a", null));
        assertThat(near(new Door("a", "1234"))).isEqualTo(new Door("a", null));
    }

    private static @Nullable Object near(Object value) {
        Type[] types = { value.getClass() };
        return IncomingArguments.of(new Object[] { value }, types, JSON, true).values(types)[0];
    }

}
