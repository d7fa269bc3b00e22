package io.processhub.internal.feature.message;

import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("messages")
@Tag("actuator")
class TraceHeadersTest {

    @ParameterizedTest
    @ValueSource(strings = { "traceparent", "tracestate", "b3", "X-B3-TraceId", "x-b3-traceid", "x-b3-spanid" })
    void traceIsRemovedAndBaggageRemains(String header) {
        assertThat(TraceHeaders.withoutTrace(Map.of(header, "1", "baggage", "a=b", "tenant", "acme")))
            .containsOnlyKeys("baggage", "tenant");
    }

}
