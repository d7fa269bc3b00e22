package io.processhub.internal.spring.test;

import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("test-kits")
class FreePortsTest {

    @Test
    void largeTestSuiteDoesNotRunOutOfPorts() {
        assertThat(IntStream.range(0, 1000).map((_) -> FreePorts.first(1)).toArray()).hasSize(1000);
    }

}
