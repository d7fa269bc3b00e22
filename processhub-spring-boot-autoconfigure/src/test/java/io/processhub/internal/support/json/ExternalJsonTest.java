package io.processhub.internal.support.json;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.processhub.Json;
import io.processhub.internal.execution.type.ArgsJson;
import io.processhub.internal.execution.type.ChildTypes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;

import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests JSON that was written by an older application version or manually. */
@Tag("state")
@Tag("supervision")
class ExternalJsonTest {

    private static final ValueJson JSON = ValueJson.PLAIN;

    private static final ArgsJson ARGS = new ArgsJson(JSON);

    record Newer(String name, int retries, Optional<String> note, boolean open) {
    }

    record Strict(@JsonProperty(required = true) int retries) {
    }

    @Test
    void missingPropertiesGetDefaultsUnlessRequired() {
        assertThat(JSON.read("{\"name\":\"a\"}", Newer.class)).isEqualTo(new Newer("a", 0, Optional.empty(), false));
        assertThatExceptionOfType(JacksonException.class).isThrownBy(() -> JSON.read("{}", Strict.class))
            .withMessageContaining("retries");
    }

    @Test
    void socketAddressMayOmitPort() {
        assertThat(JSON.read("\"example.org\"", InetSocketAddress.class))
            .isEqualTo(InetSocketAddress.createUnresolved("example.org", 0));
    }

    record Hours(int from, int to) {

        public boolean isEmpty() {
            return this.from == this.to;
        }

    }

    record Shift(String name, Hours hours) {
    }

    @Test
    void argumentMapMayContainRecordsWithComputedProperties() {
        ResolvableType type = ResolvableType.forClass(Shift.class);
        Shift shift = new Shift("a", new Hours(8, 12));
        assertThat(ARGS.decode(ARGS.encode(Map.of("name", "a", "hours", shift.hours()), type), type)).isEqualTo(shift);
        Json byHand = new Json("{\"name\": \"a\", \"hours\": {\"from\": 8, \"to\": 12, \"empty\": true}}");
        assertThatExceptionOfType(ChildTypes.InvalidArgsException.class).isThrownBy(() -> ARGS.encode(byHand, type))
            .withMessage("hours.empty: no such property (expected: one of [from, to])");
    }

    @Test
    void userSuppliedArgumentsMustBeComplete() {
        ResolvableType type = ResolvableType.forClass(Newer.class);
        assertThatExceptionOfType(ChildTypes.InvalidArgsException.class)
            .isThrownBy(() -> ARGS.encode(Map.of("name", "a", "open", true), type))
            .withMessage("retries: missing (expected: int)");
        assertThatExceptionOfType(ChildTypes.InvalidArgsException.class)
            .isThrownBy(() -> ARGS.encode(Map.of("name", "a", "open", true, "retires", 1), type))
            .withMessage("retires: no such property (expected: one of [name, retries, note, open];"
                    + " did you mean 'retries'?)");
    }

}
