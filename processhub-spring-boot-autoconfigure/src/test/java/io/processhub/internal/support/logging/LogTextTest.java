package io.processhub.internal.support.logging;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("actuator")
@Tag("security")
class LogTextTest {

    @ParameterizedTest
    @CsvSource({ "'a\nb\r\tc', a\\nb\\r\\tc", "'a\u001b[2J\u0085\u2028', a\\u001b[2J\\u0085\\u2028",
            "EUR/USD ü, EUR/USD ü" })
    void controlCharactersAreEscapedWithinLine(String text, String written) {
        assertThat(LogText.inLine(text)).isEqualTo(written);
    }

    @ParameterizedTest
    @ValueSource(strings = { "X: a\n  Position: 15\n\n\tat Y.y(Y.java:1)\nCaused by: Z\n", "one line" })
    void indentedLinesAreUnchanged(String trace) {
        assertThat(LogText.inLines(trace)).isSameAs(trace);
    }

    @ParameterizedTest
    @CsvSource({ "'a\nb\n c', 'a\\nb\n c'", "'a\n\nb', 'a\n\\nb'", "'a\rb', 'a\\rb'", "'\u001b[2J', \\u001b[2J" })
    void lineBreakBeforeUnindentedTextIsEscaped(String text, String written) {
        assertThat(LogText.inLines(text)).isEqualTo(written);
    }

}
