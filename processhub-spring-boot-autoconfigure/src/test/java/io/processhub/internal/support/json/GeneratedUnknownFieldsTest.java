package io.processhub.internal.support.json;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.storage.state.StateCodec;
import io.processhub.support.Seeds;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Edits a state as the newer release would, so that each object carries its own secret.
 * The older release writes the same edits without the secrets, and must store the same
 * result, unless an edit changes an object that has no identity.
 */
@Tag("state")
@Tag("upgrades")
@Tag("scaled")
class GeneratedUnknownFieldsTest {

    /** The slots are two fields, followed by the values of a map, a list and a set. */
    private static final int MAP = 2;

    private static final int LIST = 6;

    private static final int SET = 10;

    private static final int SLOTS = 14;

    @Test
    void fieldsStayWithTheirObjectsOrTheWriteFails() {
        Seeds.run(1000, (seed) -> {
            Model model = new Model(seed);
            for (int slot = 0; slot < SLOTS; slot++) {
                model.slots[slot] = (model.random.nextInt(4) > 0) ? model.create(model.random.nextInt(4), model::unique)
                        : null;
            }
            JsonNode stored = model.state();
            List<Integer> free = new ArrayList<>(IntStream.range(0, SLOTS).boxed().toList());
            Collections.shuffle(free, model.random);
            for (int edits = model.random.nextInt(1, 5); edits > 0; edits--) {
                model.edit(free.removeLast(), free.removeLast());
            }
            JsonNode next = model.state();
            if (model.changedAnonymous) {
                assertThatThrownBy(() -> write(stored, next)).hasMessageContaining("changes or replaces");
            }
            else if (!model.removed || !model.added) {
                assertKept(stored, next);
            }
            else if (catchThrowable(() -> write(stored, next)) == null) {
                // A removal and an addition may look like a change.
                assertKept(stored, next);
            }
        });
    }

    @Test
    void mapValueCanChangeAmongEqualObjects() {
        Seeds.run(200, (seed) -> {
            Model model = new Model(seed);
            for (int slot = 0; slot < SET; slot++) {
                model.slots[slot] = model.create(model.random.nextInt(3), () -> model.random.nextInt(2));
            }
            JsonNode stored = model.state();
            ObjectNode object = model.slots[model.random.nextInt(MAP, LIST)];
            object.put("a", 1 - object.path("a").asInt());
            assertKept(stored, model.state());
        });
    }

    @Test
    void similarObjectsCanExchangePlaces() {
        Seeds.run(200, (seed) -> {
            Model model = new Model(seed);
            List<Integer> places = new ArrayList<>(
                    IntStream.range(0, SLOTS).filter((slot) -> !Model.isInMap(slot)).boxed().toList());
            for (int slot : places.subList(0, model.random.nextInt(2, places.size()))) {
                ObjectNode object = model.create(1, () -> 0).put("@type", "GeneratedUnknownFieldsTest$Wrapper");
                object.remove("id");
                model.slots[slot] = object.put("a", model.unique());
            }
            JsonNode stored = model.state();
            for (int slot : places) {
                model.swap(slot, places.get(model.random.nextInt(places.size())));
            }
            assertKept(stored, model.state());
        });
    }

    @Test
    void largeAndDeepStateKeepsItsFields() {
        Model model = new Model(Seeds.one());
        model.slots[0] = model.create(50, model::unique);
        ObjectNode stored = model.state();
        model.slots[0].path("inner").path("inner").asObject().put("a", model.unique());
        ObjectNode next = model.state();
        List<ObjectNode> all = new ArrayList<>(
                IntStream.range(0, 5000).mapToObj((_) -> model.create(0, model::unique)).toList());
        stored.putArray("list").addAll(all);
        Collections.shuffle(all, model.random);
        next.putArray("list").addAll(all.subList(0, 2500));
        next.putArray("set").addAll(all.subList(2500, 5000));
        assertKept(stored, next);
    }

    private static void assertKept(JsonNode stored, JsonNode expected) {
        assertThat((Object) write(stored, expected)).isEqualTo(expected);
    }

    private static JsonNode write(JsonNode stored, JsonNode expected) {
        JsonNode next = expected.deepCopy();
        removeSecrets(next);
        byte[] written = new StateCodec(new JsonStateSerializer(ValueJson.PLAIN), 1 << 20).keepUnknownFields(
                ChildKey.of("a"), stored.toString().getBytes(UTF_8), next.toString().getBytes(UTF_8), Root.class);
        return ValueJson.PLAIN.tree(new String(written, UTF_8));
    }

    private static void removeSecrets(JsonNode node) {
        if (node instanceof ObjectNode object) {
            object.remove("secret");
        }
        node.forEach(GeneratedUnknownFieldsTest::removeSecrets);
    }

    private static final class Model {

        final @Nullable ObjectNode[] slots = new ObjectNode[SLOTS];

        final Random random;

        private int counter;

        boolean changedAnonymous;

        boolean added;

        boolean removed;

        Model(long seed) {
            this.random = new Random(seed);
        }

        int unique() {
            return ++this.counter;
        }

        ObjectNode create(int depth, IntSupplier values) {
            ObjectNode object = JsonNodeFactory.instance.objectNode();
            object.put("@type", "GeneratedUnknownFieldsTest$" + ((depth > 0) ? "Branch" : "Leaf"));
            object.put("a", values.getAsInt()).put("b", values.getAsInt()).put("secret", unique());
            if (depth > 0) {
                object.put("id", values.getAsInt()).set("inner", create(depth - 1, values));
            }
            return object;
        }

        ObjectNode within(int slot) {
            ObjectNode object = this.slots[slot];
            while (object.has("inner") && this.random.nextBoolean()) {
                object = object.path("inner").asObject();
            }
            return object;
        }

        void edit(int slot, int other) {
            if (this.slots[slot] == null) {
                this.slots[slot] = create(this.random.nextInt(3), this::unique);
                removeSecrets(this.slots[slot]);
                this.added = true;
                return;
            }
            switch (this.random.nextInt(8)) {
                case 0, 1, 2 -> {
                    ObjectNode object = within(slot).put("a", unique());
                    this.changedAnonymous |= !object.has("id") && !(object == this.slots[slot] && isInMap(slot));
                }
                case 3 -> {
                    this.slots[slot] = null;
                    this.removed = true;
                }
                default -> {
                    // Without an ID, a value that takes another's key is its change.
                    if (!isInMap(slot) && !isInMap(other) || this.slots[other] == null || this.slots[slot].has("id")
                            || this.slots[other].has("id")) {
                        swap(slot, other);
                    }
                }
            }
        }

        private static boolean isInMap(int slot) {
            return slot >= MAP && slot < LIST;
        }

        private void swap(int slot, int other) {
            ObjectNode object = this.slots[slot];
            this.slots[slot] = this.slots[other];
            this.slots[other] = object;
        }

        ObjectNode state() {
            ObjectNode root = JsonNodeFactory.instance.objectNode().put("secret", 0).putNull("one").putNull("two");
            ObjectNode map = root.putObject("map");
            ArrayNode list = root.putArray("list");
            ArrayNode set = root.putArray("set");
            for (int slot = 0; slot < SLOTS; slot++) {
                ObjectNode object = this.slots[slot];
                if (object == null) {
                    continue;
                }
                if (slot < MAP) {
                    root.set((slot == 0) ? "one" : "two", object);
                }
                else if (slot < LIST) {
                    map.set("k" + slot, object);
                }
                else {
                    ((slot < SET) ? list : set).add(object);
                }
            }
            return root.deepCopy();
        }

    }

    record Root(@Nullable Part one, @Nullable Part two, Map<String, Part> map, List<Part> list, Set<Part> set) {
    }

    sealed interface Part {

    }

    record Branch(int id, int a, int b, Part inner) implements Part {
    }

    record Wrapper(int a, int b, Part inner) implements Part {
    }

    record Leaf(int a, int b) implements Part {
    }

}
