package io.processhub.internal.support.json;

import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("transactions")
@Tag("upgrades")
class CanonicalArgumentsTest {

    record Route(List<String> stops) {
    }

    record Basket(Set<String> items, BigDecimal price) {
    }

    record Trip(List<Integer> stops, Set<Integer> tags) {
    }

    record NewerTrip(List<Integer> stops, List<Integer> tags) {
    }

    private static ListOrder order(String json, Type type) {
        return ListOrder.of(ValueJson.PLAIN.tree("[" + json.replace('\'', '"') + "]"), new Type[] { type },
                ValueJson.PLAIN);
    }

    private static String text(String json, Type type) {
        return CanonicalArguments.canonical(ValueJson.PLAIN.tree("[" + json.replace('\'', '"') + "]"),
                new Type[] { type });
    }

    @Test
    void keysAreSharedWithEarlierReleases() {
        String trip = "{'stops':[2,1],'tags':[4,3]}";
        assertThat(text(trip, Trip.class)).isEqualTo("[{4 tags=[3, 4],5 stops=[1, 2]}]");
        ListOrder order = order(trip, Trip.class);
        assertThat(order.conflictsWith("7", 0)).isFalse();
        for (String reply : List.of("7", "null", "\"a \"", "[\"a\",null]")) {
            assertThat(order.appendTo(reply, 0)).isNotEqualTo(reply);
            assertThat(ValueJson.PLAIN.read(order.appendTo(reply, 0), Object.class))
                .isEqualTo(ValueJson.PLAIN.read(reply, Object.class));
        }
    }

    @Test
    void retryMatchesInAVersionThatDeclaresOtherLists() {
        String stored = order("{'stops':[2,1],'tags':[4,3]}", Trip.class).appendTo("7", 0);
        assertThat(order("{'stops':[2,1],'tags':[4,3]}", NewerTrip.class).conflictsWith(stored, 0)).isFalse();
        assertThat(order("{'tags':[3,4],'stops':[2,1],'added':null}", Trip.class).conflictsWith(stored, 0)).isFalse();
        assertThat(order("{'stops':[1,2],'tags':[4,3]}", Trip.class).conflictsWith(stored, 0)).isTrue();
    }

    @Test
    void orderMattersInListsButNotInSets() {
        assertThat(text("{'stops':['a','b']}", Route.class)).isNotEqualTo(text("{'stops':['b','a']}", Route.class));
        assertThat(text("{'items':['a','b'],'price':1.0}", Basket.class))
            .isEqualTo(text("{'price':1.00,'items':['b','a'],'added':null}", Basket.class))
            .isNotEqualTo(text("{'items':['a'],'price':1}", Basket.class));
    }

}
