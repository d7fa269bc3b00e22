package io.processhub.internal.storage.state;

import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.internal.storage.state.StateShapes.Animal;
import io.processhub.internal.storage.state.StateShapes.Box;
import io.processhub.internal.storage.state.StateShapes.Cash;
import io.processhub.internal.storage.state.StateShapes.Counter;
import io.processhub.internal.storage.state.StateShapes.Dog;
import io.processhub.internal.storage.state.StateShapes.Hidden;
import io.processhub.internal.storage.state.StateShapes.Log;
import io.processhub.internal.storage.state.StateShapes.Payment;
import io.processhub.internal.storage.state.StateShapes.Plain;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests that a state is either read back unchanged or rejected when it is saved. */
@Tag("state")
@ExtendWith(OutputCaptureExtension.class)
class StateCodecTest {

    private static final ChildKey KEY = ChildKey.of("k");

    private final StateCodec codec = new StateCodec(new JsonStateSerializer(ValueJson.PLAIN), 1 << 20);

    private Object copy(Object state) {
        return this.codec.read(KEY, this.codec.write(KEY, state, state.getClass()), state.getClass());
    }

    private Object read(String json, Class<?> type) {
        return this.codec.read(KEY, json.getBytes(StandardCharsets.UTF_8), type);
    }

    private void assertRejected(Object state, String text) {
        assertThatExceptionOfType(ChildStateException.class)
            .isThrownBy(() -> this.codec.write(KEY, state, state.getClass()))
            .withMessageContaining(text);
    }

    @Test
    void onlyTheLatestImmutableStateIsReadWithoutDeserializing() {
        record Total(long cents) {
        }
        record Items(List<String> names) {
        }
        byte[] earlier = this.codec.write(KEY, new Total(1), Total.class);
        byte[] latest = this.codec.write(KEY, new Total(2), Total.class);
        assertThat(this.codec.read(KEY, latest, Total.class))
            .isSameAs(this.codec.read(KEY, latest.clone(), Total.class));
        assertThat(this.codec.read(KEY, earlier, Total.class)).isEqualTo(new Total(1));
        assertThat(this.codec.read(KEY, latest, Map.class)).isInstanceOf(Map.class);
        byte[] mutable = this.codec.write(KEY, new Items(List.of("a")), Items.class);
        assertThat(this.codec.read(KEY, mutable, Items.class))
            .isNotSameAs(this.codec.read(KEY, mutable.clone(), Items.class));
    }

    @Test
    void generatedStateIsReadBackEqualOrRejected() {
        int rejected = 0;
        for (int seed = 0; seed < 1000; seed++) {
            StateShapes.Shape shape = new StateShapes(seed).next(4);
            Type type = ResolvableType.forClassWithGenerics(Box.class, shape.type()).getType();
            for (int save = 0; save < 5; save++) {
                Object state = new Box<>(shape.values().get());
                byte[] bytes;
                try {
                    bytes = this.codec.write(KEY, state, type);
                }
                catch (ChildStateException ex) {
                    assertThat(shape.supported()).as("seed %d, %s: %s", seed, shape.type(), ex).isFalse();
                    assertThat(ex).hasMessageContaining("content");
                    rejected++;
                    continue;
                }
                assertThat(this.codec.read(KEY, bytes, type)).as("seed %d", seed).hasToString(state.toString());
            }
        }
        assertThat(rejected).isBetween(500, 2500);
    }

    @Test
    void plainInterfaceIsRejectedInALaterSave() {
        record Cart(List<Plain> items) {
        }
        copy(new Cart(List.of()));
        assertRejected(new Cart(List.of(new Cash(1))), "state.items[0]");
    }

    @Test
    void keyWithHalfASurrogatePairIsRejectedInALaterSave() {
        record Words(Map<String, Integer> counts) {
        }
        copy(new Words(Map.of("a", 1)));
        assertRejected(new Words(Map.of("a\uD83D", 1)), "state.counts");
    }

    @Test
    void finalListWithUnmodifiableGetterIsPreserved() {
        assertThat(copy(Log.of(List.of("a", "b")))).hasToString("Log[a, b]");
    }

    @Test
    void finalAtomicLongIsPreserved() {
        assertThat(copy(Counter.of(7))).hasToString("hits7");
    }

    @Test
    void orderOfASetIsPreserved() {
        record Tags(Set<String> all) {
        }
        assertThat(copy(new Tags(new LinkedHashSet<>(List.of("c", "a", "b"))))).hasToString("Tags[all=[c, a, b]]");
    }

    @Test
    void lostComparatorIsRejected() {
        record Book(SortedMap<Integer, String> bids) {
        }
        record Jobs(Queue<Integer> due) {
        }
        assertRejected(new Book(new TreeMap<>(Comparator.reverseOrder())), "state.bids would lose its order");
        assertRejected(new Jobs(new PriorityQueue<>(List.of(3, 1, 2))), "state.due would lose its order");
    }

    @Test
    void subclassInAFieldOfItsBaseTypeIsRejected() {
        record Owner(Animal pet) {
        }
        copy(new Owner(new Animal()));
        assertRejected(new Owner(new Dog()), "state.pet is a " + Dog.class.getName());
    }

    @Test
    void fieldWithoutAGetterIsRejected() {
        assertRejected(Hidden.of(1), "state.secret");
    }

    @Test
    void excludedFieldsCachesAndUnorderedCollectionsAreAccepted() {
        Ordinary state = new Ordinary();
        state.getBids().putAll(Map.of(1, "a", 2, "b"));
        for (int i = 0; i < 50; i++) {
            state.counts.put("key" + i, i);
            state.counters.add(Counter.of(i));
        }
        Ordinary copy = (Ordinary) copy(state);
        assertThat(copy.counts).isEqualTo(state.counts);
        assertThat(copy.getBids().keySet()).containsExactly(2, 1);
        record Login(String name, @JsonIgnore String password, Set<String> roles) {
        }
        assertThat(copy(new Login("a", "b", Set.of()))).hasToString("Login[name=a, password=null, roles=[]]");
    }

    @Test
    void stateThatChangesWhileItIsSavedIsAccepted() {
        assertThat(((Moving) copy(new Moving())).count).isZero();
    }

    @Test
    void unknownFieldsAreLoggedOncePerClass(CapturedOutput output) {
        record Wallet(Payment last, List<Animal> pets) {
        }
        copy(new Ordinary());
        for (int i = 0; i < 2; i++) {
            this.codec.readKeeping(KEY, """
                    {"first":1,"last":{"@type":"StateShapes$Cash","cents":5,"balance":5},"pets":[],"rest":{"a":1}}"""
                .getBytes(StandardCharsets.UTF_8), Wallet.class, () -> {
                });
        }
        assertThat(output.getAll()).containsOnlyOnce("[first, rest], which " + Wallet.class.getName())
            .containsOnlyOnce("[balance], which " + Cash.class.getName())

            .doesNotContain("Ordinary");
    }

    @Test
    void sealedSubtypeIsReadAfterItWasMoved() {
        assertThat(this.codec.write(KEY, new Cash(5), Payment.class)).asString(StandardCharsets.UTF_8)
            .isEqualTo("{\"@type\":\"StateShapes$Cash\",\"cents\":5}");
        assertThat(read("{\"@type\":\"Former$Cash\",\"cents\":5}", Payment.class)).isEqualTo(new Cash(5));
        assertThat(read("{\"@type\":\"Cash\",\"cents\":5}", Payment.class)).isEqualTo(new Cash(5));
        assertThatExceptionOfType(ChildStateException.class)
            .isThrownBy(() -> read("{\"@type\":\"Refund\",\"cents\":5}", Payment.class));
    }

    @Test
    void renamedSubtypeIsReadByItsDeclaredName() {
        assertThat(read("{\"@type\":\"Order$Paid\"}", Status.class)).isEqualTo(new Settled());
    }

    @Test
    void propertyOfACollectionSubclassIsRejected() {
        Basket basket = new Basket();
        basket.add("a");
        assertThat(copy(basket)).isEqualTo(basket);
        basket.owner = "b";
        assertRejected(basket, "state.owner");
    }

    @Test
    void computedValueIsNotStored() {
        record Account(long cents) {
            public boolean isOverdrawn() {
                return this.cents < 0;
            }
        }
        assertThat(new Account(-1).isOverdrawn()).isTrue();
        assertThat(this.codec.write(KEY, new Account(-1), Account.class)).asString(StandardCharsets.UTF_8)
            .isEqualTo("{\"cents\":-1}");
        assertThat(readStrictly("{'cents':-1,'overdrawn':true}", Account.class)).isEqualTo(new Account(-1));
    }

    @Test
    void fieldThatBecameAComputedValueIsNotDropped() {
        record Account(long amount) {
            public long getCents() {
                return this.amount;
            }
        }
        assertThat(((Account) readStrictly("{'amount':5,'cents':5}", Account.class)).getCents()).isEqualTo(5);
        assertThatExceptionOfType(ChildStateException.class)
            .isThrownBy(() -> readStrictly("{'cents':5}", Account.class));
    }

    @Test
    void computedTypeIdIsStored() {
        assertThat(this.codec.read(KEY, this.codec.write(KEY, new Circle(1), Figure.class), Figure.class))
            .isEqualTo(new Circle(1));
    }

    @Test
    void storedFieldIsDroppedOnlyIfItIsIgnoredByName() {
        @JsonIgnoreProperties(value = "overdrawn", ignoreUnknown = true)
        record Account(long cents, @JsonIgnoreProperties(ignoreUnknown = true) @Nullable Animal pet) {
        }
        assertThat(readStrictly("{'cents':1,'overdrawn':false}", Account.class)).isEqualTo(new Account(1, null));
        for (String json : List.of("{'extra':2,'cents':1}", "{'cents':1,'pet':{'extra':2}}")) {
            assertThatExceptionOfType(ChildStateException.class).isThrownBy(() -> readStrictly(json, Account.class))
                .withMessageContaining("extra");
        }
    }

    private Object readStrictly(String json, Class<?> type) {
        return this.codec.readWhole(KEY, json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.EXISTING_PROPERTY, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Circle.class, name = "circle"))
    interface Figure {

        String getKind();

    }

    record Circle(int radius) implements Figure {
        @Override
        public String getKind() {
            return "circle";
        }
    }

    static final class Basket extends ArrayList<String> {

        private static final long serialVersionUID = 1L;

        public String owner = "";

    }

    sealed interface Status {

    }

    @JsonTypeName("Order$Paid")
    record Settled() implements Status {
    }

    /** Changes after every read, as if another thread were using it. */
    static final class Moving {

        public int count;

        public int getCount() {
            return this.count++;
        }

    }

    @JsonIgnoreProperties("byClass")
    static final class Ordinary {

        public HashMap<String, Integer> counts = new HashMap<>(4096);

        public HashSet<Counter> counters = new HashSet<>();

        public Map<String, Object> untyped = Map.of("long", 1L, "float", 0.1f, "list", List.of("a"));

        public JsonNode tree = JsonNodeFactory.instance.objectNode().put("long", 1L);

        public byte[] bytes = { 1, 2 };

        public transient UUID temporary = UUID.randomUUID();

        public UUID byClass = UUID.randomUUID();

        @JsonIgnore
        public UUID byField = UUID.randomUUID();

        final ReentrantLock lock = new ReentrantLock();

        final Runnable reset = () -> this.counts.clear();

        final JsonMapper mapper = new JsonMapper();

        private final UUID byGetter = UUID.randomUUID();

        private final SortedMap<Integer, String> bids = new TreeMap<>(Comparator.reverseOrder());

        private @Nullable String cached;

        @JsonIgnore
        public UUID getByGetter() {
            return this.byGetter;
        }

        public SortedMap<Integer, String> getBids() {
            return this.bids;
        }

        public String getSummary() {
            if (this.cached == null) {
                this.cached = this.bids.toString();
            }
            return this.cached;
        }

    }

}
