package io.processhub.internal.support.json;

import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;

import io.processhub.Json;
import io.processhub.internal.execution.type.ArgsJson;
import io.processhub.internal.execution.type.ChildTypes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests that values of sealed types are serialized with type information. */
@Tag("state")
@Tag("calls")
class SealedValuesTest {

    private static final ValueJson JSON = ValueJson.PLAIN;

    private static final ArgsJson ARGS = new ArgsJson(JSON);

    @Test
    void sealedMessageCarriesItsType() {
        SampleTypes.Shape shape = new SampleTypes.Circle(ValueSamples.EXACT);
        String json = JSON.write(shape, Object.class);
        assertThat(JSON.read(json, SampleTypes.Shape.class)).isEqualTo(shape);
        assertThat(JSON.read(json, SampleTypes.Round.class)).isEqualTo(shape);
        assertThat(JSON.read(json, SampleTypes.Circle.class)).isEqualTo(shape);
        assertThat(JSON.read(JSON.write(SampleTypes.Dot.SMALL, Object.class), SampleTypes.Shape.class))
            .isEqualTo(SampleTypes.Dot.SMALL);
        assertThat(JSON.read("{\"radius\":1}", SampleTypes.Circle.class)).as("older JSON without type information")
            .isEqualTo(new SampleTypes.Circle(BigDecimal.ONE));
    }

    @Test
    void elementsOfUntypedCollectionCarryTheirType() {
        Type shapes = ResolvableType.forClassWithGenerics(List.class, SampleTypes.Shape.class).getType();
        assertThat(JSON.read(JSON.write(ValueSamples.SHAPES, Object.class), shapes)).isEqualTo(ValueSamples.SHAPES);
        Type steps = ResolvableType.forClassWithGenerics(List.class, SampleTypes.Step.class).getType();
        assertThat(JSON.read(JSON.write(ValueSamples.SEVERAL_KINDS, Object.class), steps))
            .isEqualTo(ValueSamples.SEVERAL_KINDS);
        Map<String, Object> args = Map.of("shape", new SampleTypes.Circle(ValueSamples.EXACT));
        assertThat(ARGS.decode(ARGS.encode(args, ResolvableType.forClass(Drawing.class)),
                ResolvableType.forClass(Drawing.class)))
            .isEqualTo(new Drawing(new SampleTypes.Circle(ValueSamples.EXACT), null));
        Map<String, Object> exact = Map.of("inscribed", new SampleTypes.Circle(ValueSamples.EXACT));
        assertThat(ARGS.encode(exact, ResolvableType.forClass(Round.class)).text())
            .isEqualTo("{\"inscribed\":{\"radius\":12345678901234567.89}}");
    }

    record Round(SampleTypes.Circle inscribed) {
    }

    record Drawing(SampleTypes.Shape shape, @Nullable LocalDate day) {
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '`', delimiter = '|', textBlock = """
            {"shape": {"r": 1.5}} | shape: {"r":1.5} (expected: an object whose @type is one of [SampleTypes$Circle,\
             SampleTypes$Dot, SampleTypes$Square])
            {"day": "2026-13-01"} | day: "2026-13-01" (expected: LocalDate)
            """)
    void errorsNameInvalidProperty(String json, String message) {
        assertThatExceptionOfType(ChildTypes.InvalidArgsException.class)
            .isThrownBy(() -> ARGS.encode(new Json(json), ResolvableType.forClass(Drawing.class)))
            .withMessage(message);
    }

}
