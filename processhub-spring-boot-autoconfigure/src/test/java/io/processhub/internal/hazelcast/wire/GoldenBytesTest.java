package io.processhub.internal.hazelcast.wire;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Everything that earlier versions have written is still read as it was meant. The bytes
 * and their meaning stand in a file to which lines are only added: at home this test adds
 * those for new kinds and fields, with {@code CI} set it fails without them.
 */
class GoldenBytesTest {

    private static final Path FILE = Path.of("src/test/resources/wire-samples.jsonl");

    private static final JsonMapper JSON = JsonMapper.shared();

    /**
     * A line of the file.
     *
     * @param type record that was written
     * @param bytes in Base64
     * @param value what they mean, as {@link WireSamples#tree} tells it
     */
    record Sample(String type, String bytes, Map<String, Object> value) {
    }

    private static final Map<String, Class<?>> RECORDS = WireSamples.records();

    @BeforeAll
    static void addWhatIsMissing() throws IOException {
        if (System.getenv("CI") == null) {
            List<String> lines = missing().stream()
                .map((field) -> field.substring(0, field.indexOf('.')))
                .distinct()
                .map(GoldenBytesTest::line)
                .toList();
            Files.write(FILE, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }

    @Test
    void whatWasWrittenIsStillRead() throws IOException {
        assertThat(samples()).isNotEmpty().allSatisfy((sample) -> {
            Class<?> type = RECORDS.get(sample.type());
            assertThat(type).as("%s, which has gone or has another name", sample.type()).isNotNull();
            Object read = WireSamples.tree(WireSamples.read(type, Base64.getDecoder().decode(sample.bytes())));
            assertThat(WireSamples.isStill(sample.value(), read)).as("%s%nis read as%n%s", sample.value(), read)
                .isTrue();
        });
    }

    @Test
    void everyFieldOfEveryKindHasASample() throws IOException {
        assertThat(missing()).as("%s: run GoldenBytesTest at home, and commit what it writes", FILE).isEmpty();
    }

    private static List<String> missing() throws IOException {
        Set<String> there = new HashSet<>();
        samples().forEach((sample) -> WireSamples.addFields(sample.value(), there));
        return RECORDS.entrySet()
            .stream()
            .flatMap(
                    (type) -> Stream
                        .concat(Stream.of(""),
                                Arrays.stream(type.getValue().getRecordComponents())
                                    .map((component) -> component.getName()))
                        .map((field) -> type.getKey() + "." + field))
            .filter((field) -> !there.contains(field))
            .toList();
    }

    @SuppressWarnings("unchecked")
    private static String line(String type) {
        // the bytes that are kept were made from this seed
        Object value = new WireSamples(1, true).of(RECORDS.get(type));
        return JSON.writeValueAsString(new Sample(type, Base64.getEncoder().encodeToString(WireSamples.bytes(value)),
                (Map<String, Object>) WireSamples.tree(value)));
    }

    private static List<Sample> samples() throws IOException {
        List<Sample> samples = new ArrayList<>();
        if (Files.exists(FILE)) {
            Files.readAllLines(FILE).forEach((line) -> samples.add(JSON.readValue(line, Sample.class)));
        }
        return samples;
    }

}
