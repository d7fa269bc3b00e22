package io.processhub.sample;

import java.time.Duration;

import io.processhub.sample.UptimeMonitor.Args;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

@Tag("project")
class UptimeMonitorArgsTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    @ParameterizedTest
    @ValueSource(strings = { "http://a.example", "https://a.example:8443/x?y=z", "HTTP://[::1]:80/", "self:/demo/ok" })
    void validUrlsAreAccepted(String url) {
        assertThat(new Args(url, SECOND).url()).isEqualTo(url);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http://a b             | url: illegal character ' ' after 8 characters. Encode it as %20.
            http://a.example/?q={} | url: illegal character '{' after 20 characters. Encode it as %7B.
            'http://a.example/a|b' | 'url: illegal character ''|'' after 18 characters. Encode it as %7C.'
            127.0.0.1:8080/x       | url: Illegal character in scheme name (expected: http://host/path
            http:///path           | url: http:///path (expected: http://host/path
            https://user:pass@a.example/ | url: contains credentials, which all users of this application could read
            """)
    void errorExplainsWhyUrlIsInvalid(String url, String message) {
        assertThatIllegalArgumentException().isThrownBy(() -> new Args(url, SECOND))
            .withMessageStartingWith(message)
            .satisfies((ex) -> assertThat(ex.getMessage()).doesNotContain("pass@"));
    }

    @ParameterizedTest
    @ValueSource(strings = { "a.example", "/path", "ftp://a.example", "http:a", "http://a.example:99999/", "self:demo",
            "mailto:a@b.example" })
    void unsupportedUrlsAreRejectedWithValueAndExpectation(String url) {
        assertThatIllegalArgumentException().isThrownBy(() -> new Args(url, SECOND))
            .withMessage("url: " + url + " (expected: http://host/path, https://host/path or self:/path)");
    }

    @Test
    void minimumAndMaximumIntervalsAreAccepted() {
        assertThat(new Args("self:/", Args.MIN_INTERVAL).interval()).hasMillis(100);
        assertThat(new Args("self:/", Args.MAX_INTERVAL).interval()).hasDays(1);
    }

    @ParameterizedTest
    @CsvSource({ "PT-1S,-1s", "PT0S,0s", "PT0.099S,99ms", "PT24H1S,1d1s" })
    void intervalsOutOfRangeAreRejectedWithValueAndExpectation(Duration interval, String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> new Args("self:/", interval))
            .withMessage("interval: " + text + " (expected: from 100ms to 1d)");
    }

}
