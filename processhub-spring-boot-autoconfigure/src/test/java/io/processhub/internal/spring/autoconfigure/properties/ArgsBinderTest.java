package io.processhub.internal.spring.autoconfigure.properties;

import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests for {@link ArgsBinder}. */
@Tag("configuration")
@Tag("sources")
class ArgsBinderTest {

    sealed interface Shape {

    }

    record Circle(double radius) implements Shape {
    }

    record Step(int size, @Nullable String name) {
    }

    record Args(@Nullable Shape shape, Step first, List<Step> more, Map<String, Step> named) {
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|',
            textBlock = """
                    args.frist.size    | Args has no property 'frist' (expected: one of [shape, first, more, named]); did you mean 'first'?
                    args.first.sice    | Step has no property 'sice' (expected: one of [size, name]); did you mean 'size'?
                    args.more[0].sice  | Step has no property 'sice' (expected: one of [size, name]); did you mean 'size'?
                    args.named.a.sice  | Step has no property 'sice' (expected: one of [size, name]); did you mean 'size'?
                    args.shape.radius  | Shape is an interface, which Spring Boot cannot bind. Use a record for the arguments, or start the child from code.
                    """)
    void invalidArgumentIsReported(String property, String reason) {
        ArgsBinder binder = new ArgsBinder(new Binder(new MapConfigurationPropertySource(Map.of(property, "1"))));
        assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
            .isThrownBy(() -> binder.bind("args", ResolvableType.forClass(Args.class)))
            .satisfies((failure) -> assertThat(failure.getReason()).isEqualTo(reason));
    }

}
