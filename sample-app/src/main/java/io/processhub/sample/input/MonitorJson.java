package io.processhub.sample.input;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

/** Parses monitors from a JSON object or array of objects. */
final class MonitorJson {

    private static final String EXPECTED = " (expected: an object with id, url and interval, or an array of such objects)";

    private static final Set<String> NAMES = Set.of("id", "url", "interval", "tags");

    private static final ObjectReader READER = JsonMapper.builder()
        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
        .build()
        .readerFor(JsonNode.class);

    private MonitorJson() {
    }

    /**
     * Add the monitors to the batch one by one, so that only one JSON tree is in memory
     * at a time.
     * @throws InvalidInputException if the body is not valid JSON
     */
    static void read(byte[] body, MonitorBatch batch) {
        if (body.length == 0) {
            throw new InvalidInputException("body: empty" + EXPECTED);
        }
        try (MappingIterator<JsonNode> nodes = READER.readValues(body)) {
            for (int number = 1; nodes.hasNextValue(); number++) {
                JsonNode node = nodes.nextValue();
                batch.add("monitor " + number, () -> request(node));
            }
        }
        catch (JacksonException ex) {
            TokenStreamLocation place = ex.getLocation();
            throw new InvalidInputException("body: invalid JSON"
                    + ((place != null) ? ", line " + place.getLineNr() + ", column " + place.getColumnNr() : "") + ": "
                    + ex.getOriginalMessage() + EXPECTED);
        }
    }

    private static MonitorRequest request(JsonNode node) {
        if (!node.isObject()) {
            throw new InvalidInputException(MonitorRequest.shortened(node.toString())
                    + " is not a monitor (expected: an object with id, url " + "and interval)");
        }
        for (String name : node.propertyNames()) {
            if (!NAMES.contains(name)) {
                throw new InvalidInputException(name + ": no such property (expected: id, url, interval, tags)");
            }
        }
        return new MonitorRequest(text(node, "id"), text(node, "url"), text(node, "interval"), tags(node.path("tags")));
    }

    private static List<@Nullable String> tags(JsonNode tags) {
        List<@Nullable String> all = new ArrayList<>();
        if (tags.isArray()) {
            tags.forEach((tag) -> all.add(text("tags", tag)));
        }
        else if (!tags.isMissingNode()) {
            all.add(text("tags", tags));
        }
        return all;
    }

    private static @Nullable String text(JsonNode node, String name) {
        return text(name, node.path(name));
    }

    private static @Nullable String text(String name, JsonNode value) {
        if (value.isContainer()) {
            throw new InvalidInputException(
                    name + ": " + MonitorRequest.shortened(value.toString()) + " (expected: text)");
        }
        return (value.isMissingNode() || value.isNull()) ? null : value.asString();
    }

}
