package io.processhub.internal.support.json;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.Handover;
import io.processhub.HubEntity;
import io.processhub.State;
import io.processhub.internal.storage.state.StateCodec;
import io.processhub.test.ChildTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.util.StdConverter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests how an older release writes a state that has the fields of a newer one. */
@Tag("state")
@Tag("upgrades")
class UnknownFieldsTest {

    private static final ChildKey KEY = ChildKey.of("a");

    private static final String BONN = "{'street':'A','city':'Bonn','country':'DE','x':1}";

    private static final String KIEL = "{'street':'B','city':'Kiel','country':'DE','x':2}";

    /** Each row has the stored value, what the older release sets, and the result. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {n:1,x:30}                         | {n:2}                     | {n:2,x:30}
            {n:1,x:null}                       | {n:2}                     | {n:2,x:null}
            {n:1,x:{a:[1.50,9007199254740993]}} | {n:2}                    | {n:2,x:{a:[1.50,9007199254740993]}}
            {n:1,x:1,gone:2}                   | {n:2}                     | {n:2,x:1}
            {one:{v:1,x:1}}                    | {n:1}                     | {n:1}
            {one:{v:1,x:1}}                    | {list:[{v:1}]}            | {list:[{v:1,x:1}]}
            {map:{a:{v:1,x:1},b:{v:2,x:2}}}    | {map:{b:{v:3}}}           | {map:{b:{v:3,x:2}}}
            {map:{a:{v:1,x:1},b:{v:2,x:2}}}    | {map:{c:{v:1},b:{v:2}}}   | {map:{c:{v:1,x:1},b:{v:2,x:2}}}
            {map:{a:{v:1,x:1},b:{v:2,x:1}}}    | {map:{a:{v:2},b:{v:1}}}   | {map:{a:{v:2,x:1},b:{v:1,x:1}}}
            {map:{a:{v:1,x:1}}}                | {map:{}}                  | {map:{}}
            {list:[{v:1,x:1},{v:2,x:2}]}       | {list:[{v:2},{v:3},{v:1}]} | {list:[{v:2,x:2},{v:3},{v:1,x:1}]}
            {list:[{v:1,x:1},{v:2,x:2}]}       | {list:[{v:2}]}            | {list:[{v:2,x:2}]}
            {list:[{v:1,x:1},{v:1,x:2}]}       | {list:[{v:1},{v:1}]}      | {list:[{v:1,x:1},{v:1,x:2}]}
            {map:{a:{v:1,x:1},b:{v:2,x:2}}}    | {map:{a:{v:2},b:{v:2}}}   | {map:{a:{v:2,x:1},b:{v:2,x:2}}}
            {map:{id:{v:1,x:1},b:{v:2,x:2}}}   | {map:{id:{v:3},b:{v:4}}}  | {map:{id:{v:3,x:1},b:{v:4,x:2}}}
            {one:{v:1,x:1},list:[{v:1,x:2}]}   | {one:{v:1},list:[]}       | {one:{v:1,x:1},list:[]}
            {one:{v:1,x:1}}                    | {one:{v:2},map:{a:{v:1}}} | {one:{v:2},map:{a:{v:1,x:1}}}
            {one:{v:1,x:1},list:[{v:2,x:2}]}   | {one:{v:2},list:[]}       | {one:{v:2,x:2},list:[]}
            {one:{v:1,x:null}}                 | {one:{v:2}}               | {one:{v:2,x:null}}
            {map:{a:{v:1,x:1}}}                | {map:{b:{v:2}}}           | {map:{b:{v:2}}}
            {list:[null,{v:1,x:1}]}            | {list:[{v:1},null,null]}  | {list:[{v:1,x:1},null,null]}
            {map:{a:{v:1,x:1},b:{v:2,x:1}}}    | {map:{a:{v:2},b:{v:2}}}   | {map:{a:{v:2,x:1},b:{v:2,x:1}}}
            {list:[{v:1,x:null}]}              | {list:[{v:2}]}            | {list:[{v:2}]}
            {shape:{@type:Circle,v:1,x:1}}     | {shape:{@type:Square,v:1}} | {shape:{@type:Square,v:1}}
            {map:{a:{v:1,x:1},b:{v:2,x:2}}}    | {map:{a:{v:2},b:{v:1}}}   | {map:{a:{v:2,x:1},b:{v:1,x:2}}}
            {map:{a:{v:1,x:1}}}                | {map:{a:{v:2},b:{v:1}}}   | {map:{a:{v:2,x:1},b:{v:1}}}
            {map:{a:{v:1,x:null},b:{v:2,x:2}}} | {map:{b:{v:1}}}           | {map:{b:{v:1,x:2}}}
            """)
    void olderReleaseKeepsUnknownFields(String stored, String next, String expected) {
        try (ChildTestKit kit = start(json(stored))) {
            kit.client(Editor.class).set(value(next));
            kit.passivate();
            kit.client(Editor.class).set(value(next));
            assertThat(ValueJson.PLAIN.tree(kit.savedJson().orElseThrow()))
                .isEqualTo(ValueJson.PLAIN.tree(json(expected)));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {one:{x:1}}                        | {n:1}                      | may have been renamed
            {list:[{v:1,x:1},{x:2}]}           | {n:1}                      | may have been renamed
            {one:{v:1,x:1}}                    | {one:{v:2}}                | changes or replaces
            {shape:{@type:Circle,v:1,x:1}}     | {shape:{@type:Circle,v:2}} | changes or replaces
            {list:[{v:1,x:1}]}                 | {list:[{v:2}]}             | changes or replaces
            {list:[{v:1,x:1},{v:1,x:2}]}       | {list:[{v:1}]}             | changes or replaces
            {map:{a:{v:1,x:1},b:{v:1,x:2}}}    | {one:{v:1}}                | changes or replaces
            {one:{v:1,x:1}}                    | {list:[{v:1},{v:1}]}       | changes or replaces
            {map:{a:{v:1,x:1}}}                | {list:[{v:2}]}             | changes or replaces
            """)
    void valueThatCannotBeKeptIsRejected(String stored, String next, String cause) {
        assertThatThrownBy(() -> {
            try (ChildTestKit kit = start(json(stored))) {
                try {
                    kit.client(Editor.class).set(value(next));
                }
                finally {
                    assertThat(kit.savedJson()).contains(json(stored));
                }
            }
        }).hasMessageContainingAll("[x]", cause);
    }

    @Test
    void changeInPlaceKeepsUnknownFieldsAndClearDeletesThem() {
        try (ChildTestKit kit = start(json("{list:[],x:1}"))) {
            kit.client(Editor.class).append();
            assertThat(kit.savedJson().orElseThrow()).contains("\"x\":1", "[{\"v\":7}]");
            kit.client(Editor.class).clear();
            kit.client(Editor.class).set(value("{n:1}"));
            assertThat(kit.savedJson().orElseThrow()).doesNotContain("\"x\"");
        }
    }

    @Test
    void elementKeepsUnknownFieldsIfMovedInTwoUpdates() {
        try (ChildTestKit kit = start(json("{list:[{v:1,x:1}]}"))) {
            kit.client(Editor.class).setBoth(value("{list:[]}"), value("{list:[],map:{a:{v:1}}}"));
            assertThat(ValueJson.PLAIN.tree(kit.savedJson().orElseThrow()))
                .isEqualTo(ValueJson.PLAIN.tree(json("{list:[],map:{a:{v:1,x:1}}}")));
        }
    }

    @Test
    void writeThatWouldMakeStateUnreadableIsRejected() {
        assertThatThrownBy(() -> write("{'n':1,'note':'a','x':1}", new Sparse(1, null))).hasMessageContainingAll("[x]",
                "omits a field");
    }

    @Test
    void fieldThatMovedToAnotherObjectIsRejected() {
        assertThatThrownBy(
                () -> write("{'done':[],'n':5,'current':{'id':'a'}}", new Tasks(new Task("a", 1), List.of())))
            .hasMessageContaining("renamed or moved");
    }

    @Test
    void objectWithAnIdCanBeBothMovedAndChanged() {
        String a = "{'id':'a','n':0,'x':1}";
        assertThat(write("{'current':" + a + ",'done':[]}", new Tasks(new Task("b", 0), List.of(new Task("a", 1)))))
            .containsOnlyOnce("\"x\"")
            .contains("\"a\",\"n\":1,\"x\":1");
        assertThat(write("{'current':" + a + ",'done':[{'id':'b','n':0}]}", new Tasks(new Task("b", 1), List.of())))
            .doesNotContain("\"x\"");
        assertThat(write("{'current':" + a + ",'done':[]}", new Tasks(new Task("a", 1), List.of(new Task("b", 0)))))
            .contains("{\"id\":\"a\",\"n\":1,\"x\":1}");
    }

    @Test
    void objectWithoutAnIdentityCanBeRemovedButNotReplaced() {
        String stored = "{'card':{'number':'1','holder':'Ann','brand':'Visa','token':'t1'}}";
        assertThatThrownBy(() -> write(stored, new Wallet(new Card("2", "Ann", "Visa"))))
            .hasMessageContainingAll("[token]", "state.card");
        assertThat(write(stored, new Wallet(null))).isEqualTo("{\"card\":null}");
    }

    @Test
    void partsKeepTheirFieldsIfTheObjectAroundThemChanges() {
        assertThat(write("{'fleet':{'moves':1,'all':{'a':{'lat':1,'lon':2,'x':3}}}}",
                new Depot(new Fleet(2, Map.of("a", new Position(5, 6))))))
            .contains("\"lon\":6,\"x\":3");
        assertThat(write("{'billing':" + BONN + ",'shipping':null}",
                new Order(new Address("B", "Kiel", "DE"), new Address("A", "Bonn", "DE"))))
            .endsWith("\"shipping\":" + BONN.replace('\'', '"') + "}")
            .containsOnlyOnce("\"x\"");
    }

    @Test
    void sameKeyInAnotherMapIsNoIdentity() {
        String stored = "{'all':{'ann':{'moves':0,'all':{'a':{'lat':1,'lon':2,'x':3}}},'bob':{'moves':0,'all':{}}}}";
        Fleets next = new Fleets(Map.of("bob", new Fleet(0, Map.of("a", new Position(5, 6)))));
        assertThatThrownBy(() -> write(stored, next)).hasMessageContaining("state.all.ann.all.a");
    }

    @Test
    void handoverCanRemoveAnObjectAndAddAnotherInTheNextWrite() {
        try (ChildTestKit kit = ChildTestKit.entity(OlderHandover.class, "1")
            .stateJson(json("{one:{v:1,x:1},y:2}"))
            .start()) {
            Setter setter = kit.client(Setter.class);
            assertThatThrownBy(() -> setter.set(value("{one:{v:2}}"))).hasMessageContaining("state.one");
            setter.set(value("{n:1}"));
            setter.set(value("{one:{v:1}}"));
            kit.passivate();
            assertThat(ValueJson.PLAIN.tree(kit.savedJson().orElseThrow()))
                .isEqualTo(ValueJson.PLAIN.tree(json("{one:{v:1},y:2}")));
        }
    }

    @Test
    void similarObjectsKeepTheirFieldsInASwap() {
        String stored = "{'billing':" + BONN + ",'shipping':" + KIEL + "}";
        assertThat(write(stored, new Order(new Address("B", "Kiel", "DE"), new Address("A", "Bonn", "DE"))))
            .isEqualTo(("{'billing':" + KIEL + ",'shipping':" + BONN + "}").replace('\'', '"'));
    }

    @Test
    void mapValuesCanSwapTheirParts() {
        String stored = "{'all':{'a':{'billing':" + BONN + ",'shipping':null,'y':1},'b':{'billing':" + KIEL
                + ",'shipping':null,'y':2}}}";
        Orders swapped = new Orders(Map.of("a", new Order(new Address("B", "Kiel", "DE"), null), "b",
                new Order(new Address("A", "Bonn", "DE"), null)));
        assertThat(write(stored, swapped).replace('"', '\'')).contains(KIEL + ",'shipping':null,'y':1",
                BONN + ",'shipping':null,'y':2");
        assertThat(write(stored.replace("'y':2", "'y':1"), swapped).replace('"', '\'')).contains(BONN, KIEL);
    }

    @Test
    void mapValuesKeepTheirFieldsIfEachTakesTheFormerValuesOfTheNext() {
        String stored = "{'moves':0,'all':{'a':{'lat':1,'lon':1,'x':1},'b':{'lat':2,'lon':2,'x':2},"
                + "'c':{'lat':3,'lon':3,'x':3},'d':{'lat':4,'lon':4,'x':4}}}";
        Fleet next = new Fleet(1, Map.of("a", new Position(2, 2), "b", new Position(3, 3), "c", new Position(4, 4), "d",
                new Position(5, 5)));
        assertThat(write(stored, next).replace('"', '\'')).contains("'lon':2,'x':1", "'lon':3,'x':2", "'lon':4,'x':3",
                "'lon':5,'x':4");
    }

    @Test
    void equalPartOfAnotherObjectDoesNotInheritFields() {
        String stored = "{'all':[{'id':1,'tags':[],'item':{'v':0,'x':1}}]}";
        assertThat(write(stored, new Users(List.of(new User(2, Set.of(), new Item(0)))))).doesNotContain("\"x\"");
        assertThat(write(stored, new Users(List.of(new User(1, Set.of(5), new Item(0)))))).contains("\"x\":1");
    }

    @Test
    void elementIsUnchangedIfItsSetIsReordered() {
        User user = new User(1, new LinkedHashSet<>(List.of(2, 1)), new Item(0));
        assertThat(write("{'all':[{'id':1,'tags':[1,2],'item':{'v':0},'x':1}]}", new Users(List.of(user))))
            .contains("\"x\":1");
    }

    @Test
    void anIdIdentifiesItsObject() {
        assertThat(write("{'current':{'id':'a','n':0,'x':1},'done':[{'id':'b','n':0,'x':2}]}",
                new Tasks(new Task("b", 0), List.of(new Task("a", 0)))))
            .contains("{\"id\":\"b\",\"n\":0,\"x\":2}", "{\"id\":\"a\",\"n\":0,\"x\":1}");
        assertThat(write("{'all':{'a':{'id':0,'title':'first','n':0,'x':1}}}",
                new Drafts(Map.of("a", new Draft(0, "second", 0), "b", new Draft(0, "first", 1)))))
            .containsOnlyOnce("\"x\"")
            .contains("\"second\",\"n\":0,\"x\":1");
        assertThat(write("{'all':{'a':{'id':1,'status':'OPEN','x':1}}}",
                new Tickets(Map.of("a", new Ticket(1, "SHUT"), "b", new Ticket(2, "OPEN")))))
            .containsOnlyOnce("\"x\"")
            .contains("\"SHUT\",\"x\":1");
    }

    @Test
    void objectWithAnotherIdDoesNotInheritFields() {
        String stored = "{'all':{'a':{'id':1,'status':'OPEN','x':1}}}";
        assertThat(write(stored, new Tickets(Map.of("a", new Ticket(2, "SHUT"))))).doesNotContain("\"x\"");
        assertThat(write("{'id':1,'status':'OPEN','x':1}", new Ticket(2, "OPEN"))).contains("\"x\":1");
        assertThat(write("{'all':{'a':{'id':1,'status':'OPEN','x':1},'b':{'id':2,'status':'OPEN','x':1}}}",
                new Tickets(Map.of("a", new Ticket(2, "OPEN")))))
            .containsOnlyOnce("\"x\"")
            .contains("\"id\":2,\"status\":\"OPEN\",\"x\":1");
    }

    @Test
    void typeIdIsNoIdentity() {
        assertThatThrownBy(() -> write("{'shape':{'id':'round','v':1,'x':1}}", new Frame(new Circle(2))))
            .hasMessageContaining("changes or replaces");
    }

    @Test
    void negativeZeroIsPreserved() {
        assertThat(write("{'degrees':1.0,'x':-0.0}", new Temperature(-0.0))).isEqualTo("{\"degrees\":-0.0,\"x\":-0.0}");
    }

    @Test
    void unknownFieldsDoNotMoveToAnotherSubtype() {
        String cat = "{'kind':'cat','v':1,'x':1}";
        assertThat(write("{'pets':{'a':" + cat + "}}", new Home(Map.of("a", new Cat(2))))).contains("\"x\":1");
        assertThat(write("{'pets':{'a':" + cat + ",'b':{'kind':'dog','v':5,'x':2}}}",
                new Home(Map.of("a", new Dog(1), "b", new Dog(5)))))
            .containsOnlyOnce("\"x\"")
            .contains("\"v\":5,\"x\":2");
        assertThat(write("{'pet':" + cat + "}", new Basket(new Square(1)))).doesNotContain("\"x\"");
    }

    @Test
    void fieldThatTheNextReadWouldReinterpretIsRejected() {
        String stored = "{'plain':{'v':1,'x':2},'aliased':null,'converted':null}";
        assertThatThrownBy(() -> write(stored, new Conversions(null, new Item(1), null)))
            .hasMessageContaining("a field that this release has");
        assertThatThrownBy(() -> write(stored, new Conversions(null, null, new Item(1))))
            .hasMessageContaining("another class, " + Other.class.getName());
    }

    @Test
    void readingUnknownNullsSerializesNothing() {
        Counted state = (Counted) codec().readKeeping(KEY, "{\"n\":1,\"x\":null}".getBytes(UTF_8), Counted.class,
                () -> {
                });
        assertThat(state.reads).isZero();
    }

    private static String write(String stored, Object next) {
        return new String(
                codec().keepUnknownFields(KEY, stored.replace('\'', '"').getBytes(UTF_8),
                        new JsonStateSerializer(ValueJson.PLAIN).serialize(next, next.getClass()), next.getClass()),
                UTF_8);
    }

    private static StateCodec codec() {
        return new StateCodec(new JsonStateSerializer(ValueJson.PLAIN), 1000);
    }

    private static ChildTestKit start(String stored) {
        return ChildTestKit.entity(Older.class, "1").stateJson(stored).start();
    }

    private static Value value(String text) {
        return (Value) ValueJson.PLAIN.read(json(text), Value.class);
    }

    /** Quote the names, and add the fields of the root that the text omits. */
    private static String json(String text) {
        String quoted = text.replaceAll("([@a-z]+):", "\"$1\":")
            .replaceAll("Circle|Square", "\"UnknownFieldsTest\\$$0\"");
        var all = ValueJson.PLAIN.tree("{\"n\":0,\"one\":null,\"list\":null,\"map\":null,\"shape\":null}").asObject();
        return all.setAll(ValueJson.PLAIN.tree(quoted).asObject()).toString();
    }

    @JsonIgnoreProperties("gone")
    record Value(int n, @Nullable Item one, @Nullable List<Item> list, @Nullable Map<String, Item> map,
            @Nullable Shape shape) {
    }

    /** Writes one class, but reads two of its fields through other classes. */
    record Conversions(@Nullable Item plain, @JsonDeserialize(converter = FromAliased.class) @Nullable Item aliased,
            @JsonDeserialize(converter = FromOther.class) @Nullable Item converted) {
    }

    static class Aliased {

        @JsonProperty
        @JsonAlias("x")
        int v;

    }

    record Other(int v) {
    }

    static class FromAliased extends StdConverter<Aliased, Item> {

        @Override
        public Item convert(Aliased value) {
            return new Item(value.v);
        }

    }

    static class FromOther extends StdConverter<Other, Item> {

        @Override
        public Item convert(Other value) {
            return new Item(value.v());
        }

    }

    record Position(int lat, int lon) {
    }

    record Fleet(int moves, Map<String, Position> all) {
    }

    record Fleets(Map<String, Fleet> all) {
    }

    record Card(String number, String holder, String brand) {
    }

    record Wallet(@Nullable Card card) {
    }

    record Depot(Fleet fleet) {
    }

    record Item(int v) {
    }

    sealed interface Shape {

    }

    record Circle(int v) implements Shape {
    }

    record Square(int v) implements Shape {
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Sparse(int n, @Nullable String note) {
    }

    record Address(String street, String city, String country) {
    }

    record Order(Address billing, @Nullable Address shipping) {
    }

    record Orders(Map<String, Order> all) {
    }

    record User(int id, Set<Integer> tags, Item item) {
    }

    record Users(List<User> all) {
    }

    record Task(String id, int n) {
    }

    record Tasks(Task current, List<Task> done) {
    }

    record Ticket(int id, String status) {
    }

    record Tickets(Map<String, Ticket> all) {
    }

    record Draft(int id, String title, int n) {
    }

    record Drafts(Map<String, Draft> all) {
    }

    record Frame(@JsonTypeInfo(use = JsonTypeInfo.Id.NAME,
            property = "id") @JsonSubTypes(@JsonSubTypes.Type(value = Circle.class, name = "round")) Shape shape) {
    }

    record Temperature(double degrees) {
    }

    record Home(Map<String, Pet> pets) {
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes({ @JsonSubTypes.Type(value = Cat.class, name = "cat"),
            @JsonSubTypes.Type(value = Dog.class, name = "dog") })
    interface Pet {

    }

    record Cat(int v) implements Pet {
    }

    record Dog(int v) implements Pet {
    }

    record Basket(@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind") @JsonSubTypes( {
            @JsonSubTypes.Type(value = Circle.class, name = "cat"),
            @JsonSubTypes.Type(value = Square.class, name = "dog") }) Shape pet){
    }

    static class Counted {

        private int n;

        transient int reads;

        @JsonProperty
        public int getN() {
            this.reads++;
            return this.n;
        }

        public void setN(int n) {
            this.n = n;
        }

    }

    interface Editor {

        void setBoth(Value first, Value second);

        void set(Value value);

        void append();

        void clear();

    }

    interface Setter {

        void set(Value value);

    }

    @HubEntity("older-handover")
    static class OlderHandover implements Setter, Handover<Value> {

        private final ChildContext<Void> child;

        private Value value = value("{n:0}");

        OlderHandover(ChildContext<Void> child) {
            this.child = child;
        }

        @Override
        public void set(Value value) {
            this.value = value;
            this.child.checkpoint(value);
        }

        @Override
        public Value exportState() {
            return this.value;
        }

        @Override
        public void importState(Value state) {
            this.value = state;
        }

    }

    @HubEntity("older")
    record Older(State<Value> state) implements Editor {

        @Override
        public void set(Value value) {
            this.state.set(value);
        }

        @Override
        public void setBoth(Value first, Value second) {
            this.state.set(first);
            this.state.set(second);
        }

        @Override
        public void append() {
            this.state.get().list().add(new Item(7));
        }

        @Override
        public void clear() {
            this.state.clear();
        }

    }

}
