package io.processhub.internal.support.json;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("state")
@Tag("upgrades")
class JsonTreesTest {

    private static final int SIZE = 500;

    @ParameterizedTest
    @ValueSource(strings = { "{'v':#}", "{'key':{'v':#}}", "{'on':true,'key':{'inner':{'v':#}}}", "{'tags':['a','#']}",
            "{'parts':[{'v':#},{'v':0}]}" })
    void elementsOfAReorderedSetAreMatchedWithoutASearch(String element) {
        AtomicInteger lookups = new AtomicInteger();
        List<ObjectNode> known = IntStream.range(0, SIZE).mapToObj((i) -> {
            ObjectNode counting = new ObjectNode(JsonNodeFactory.instance) {

                @Override
                public boolean has(String name) {
                    lookups.incrementAndGet();
                    return super.has(name);
                }

            };
            return counting.setAll(parse(element, i));
        }).toList();
        ArrayNode stored = JsonNodeFactory.instance.arrayNode();
        IntStream.range(0, SIZE).forEach((i) -> stored.add(parse(element, i).put("added", i)));

        List<JsonNode> found = JsonTrees.counterparts(stored,
                JsonNodeFactory.instance.arrayNode().addAll(known.reversed()));
        assertThat(lookups).hasValueBetween(SIZE, 10 * SIZE);
        assertThat(found).containsExactlyElementsOf(known);
    }

    private static ObjectNode parse(String element, int number) {
        return ValueJson.PLAIN.tree(element.replace('\'', '"').replace("#", String.valueOf(number))).asObject();
    }

}
