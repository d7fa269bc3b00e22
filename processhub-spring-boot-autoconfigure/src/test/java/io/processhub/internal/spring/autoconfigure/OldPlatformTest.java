package io.processhub.internal.spring.autoconfigure;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

@Tag("configuration")
class OldPlatformTest {

    @ParameterizedTest
    @CsvSource({ "3.5.7, 25, needs Spring Boot 4.1 or later; this is Spring Boot 3.5.7.",
            "4.0.0-RC1, 25, needs Spring Boot 4.1 or later; this is Spring Boot 4.0.0-RC1.",
            "4.1.2, 21, needs Java 25 or later; this is Java 21." })
    void outdatedBootOrJavaIsReported(String boot, int java, String sentence) {
        assertThatExceptionOfType(OldPlatform.UnsupportedPlatformException.class)
            .isThrownBy(() -> OldPlatform.check(boot, java))
            .withMessage("ProcessHub " + sentence)
            .satisfies((refusal) -> assertThat(
                    Objects.requireNonNull(new OldPlatform.Analyzer().analyze(refusal)).getDescription())
                .isEqualTo(refusal.getMessage()));
    }

    @Test
    void supportedAndNewerVersionsAreAccepted() {
        assertThatNoException().isThrownBy(() -> OldPlatform.check("4.1.0", 25));
        assertThatNoException().isThrownBy(() -> OldPlatform.check("5.0.0-M1", 26));
    }

    /** Spring Boot 3 and 4 run on Java 17, so the check must load there too. */
    @ParameterizedTest
    @ValueSource(strings = { "OldPlatform", "OldPlatform$UnsupportedPlatformException", "OldPlatform$Analyzer" })
    void checkIsCompiledForJava17(String name) throws IOException {
        try (InputStream bytes = Objects.requireNonNull(getClass().getResourceAsStream(name + ".class"))) {
            assertThat(new DataInputStream(bytes).readLong() & 0xffff).isEqualTo(61);
        }
    }

}
