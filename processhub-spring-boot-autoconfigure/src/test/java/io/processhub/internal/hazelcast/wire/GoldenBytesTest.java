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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that data serialized by earlier versions is still read correctly. The bytes and
 * their expected values are stored in an append-only file. A local run appends samples
 * for new types and fields. With {@code CI} set, missing samples fail the test.
 */
@Tag("upgrades")
@Tag("cluster")
class GoldenBytesTest {

    private static final Path FILE = Path.of("src/test/resources/wire-samples.jsonl");

    private static final JsonMapper JSON = JsonMapper.shared();

    /**
     * One line of the sample file.
     *
     * @param type the name of the serialized record
     * @param bytes the serialized form, in Base64
     * @param value the expected value, as returned by {@link WireSamples#tree}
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
    void samplesOfEarlierVersionsAreStillReadable() throws IOException {
        assertThat(samples()).isNotEmpty().allSatisfy((sample) -> {
            Class<?> type = RECORDS.get(sample.type());
            assertThat(type).as("%s, which was removed or renamed", sample.type()).isNotNull();
            Object read = WireSamples.tree(WireSamples.read(type, Base64.getDecoder().decode(sample.bytes())));
            assertThat(WireSamples.matches(sample.value(), read)).as("%s%nis read as%n%s", sample.value(), read)
                .isTrue();
        });
    }

    @Test
    void everyFieldOfEveryKindHasASample() throws IOException {
        assertThat(missing()).as("%s: run GoldenBytesTest locally and commit the result", FILE).isEmpty();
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
        // The stored samples were generated from this fixed seed.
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
