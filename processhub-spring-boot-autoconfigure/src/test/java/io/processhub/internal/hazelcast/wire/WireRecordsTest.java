package io.processhub.internal.hazelcast.wire;

import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.internal.core.protocol.Message;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Fails if the wire records change, so that {@link Message#PROTOCOL} is raised with them.
 * Run with {@code -Dprocesshub.record=true} to record them again.
 */
@Tag("upgrades")
@Tag("cluster")
class WireRecordsTest {

    private static final Path FILE = Path.of("src/test/resources/wire-records.txt");

    /** Has a field of each format, so that a change of the encoding is detected too. */
    private record Encodings(boolean flag, int small, long large, double real, String text, @Nullable String absent,
            byte[] bytes, Duration time, WireType constant, List<Long> list, Set<String> set, Map<String, Long> map) {
    }

    @Test
    void recordsChangeOnlyWithTheProtocolNumber() throws IOException {
        List<String> current = describe();
        if (Boolean.getBoolean("processhub.record")) {
            Files.write(FILE, current);
        }
        List<String> recorded = Files.readAllLines(FILE);
        assertThat(List.of(without(recorded, current), without(current, recorded)))
            .as("removed and added wire records. Raise Message.PROTOCOL, tell users in CHANGELOG.md to stop all"
                    + " members, and run this test with -Dprocesshub.record=true")
            .containsOnly(List.of());
    }

    private static List<String> without(List<String> lines, List<String> others) {
        return lines.stream().filter((line) -> !others.contains(line)).toList();
    }

    private static List<String> describe() {
        List<String> lines = new ArrayList<>();
        lines.add("protocol " + Message.PROTOCOL);
        lines.add("encodings " + HexFormat.of()
            .formatHex(Wire.bytes(Encodings.class, new Encodings(true, -3, 1L << 60, 0.5, "ä", null, new byte[] { 7 },
                    Duration.ofMillis(1500), WireType.BUCKET, List.of(1L, 2L), Set.of("a"), Map.of("b", 3L)))));
        lines.add(describe(WireType.class));
        WireSamples samples = new WireSamples(1);
        WireSamples.records().forEach((name, type) -> {
            String number = WireSamples.hasNumber(type) ? " = " + (WireSamples.bytes(samples.of(type))[0] & 0xFF) : "";
            lines.add(Arrays.stream(type.getRecordComponents())
                .map(WireRecordsTest::describe)
                .collect(Collectors.joining(", ", name + "(", ")" + number)));
        });
        return lines;
    }

    private static String describe(RecordComponent field) {
        return (field.getAnnotatedType().isAnnotationPresent(Nullable.class) ? "@Nullable " : "")
                + describe(field.getGenericType()) + " " + field.getName();
    }

    private static String describe(Type type) {
        return switch (type) {
            case ParameterizedType generic -> Arrays.stream(generic.getActualTypeArguments())
                .map(WireRecordsTest::describe)
                .collect(Collectors.joining(", ", describe(generic.getRawType()) + "<", ">"));
            case Class<?> known when known.isEnum() ->
                known.getSimpleName() + Arrays.toString(known.getEnumConstants());
            case Class<?> known when known.isRecord() -> WireSamples.name(known);
            case Class<?> known -> known.getSimpleName();
            default -> throw new IllegalArgumentException(type.toString());
        };
    }

}
