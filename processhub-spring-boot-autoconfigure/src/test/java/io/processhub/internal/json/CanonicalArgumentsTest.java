package io.processhub.internal.json;

import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class CanonicalArgumentsTest {

    record Route(List<String> stops) {
    }

    record Basket(Set<String> items, BigDecimal price) {
    }

    private static String text(String json, Type type) {
        return CanonicalArguments.canonical(ValueJson.PLAIN.tree("[" + json.replace('\'', '"') + "]"),
                new Type[] { type });
    }

    @Test
    void orderMattersInListsButNotInSets() {
        assertThat(text("{'stops':['a','b']}", Route.class)).isNotEqualTo(text("{'stops':['b','a']}", Route.class));
        assertThat(text("{'items':['a','b'],'price':1.0}", Basket.class))
            .isEqualTo(text("{'price':1.00,'items':['b','a'],'added':null}", Basket.class))
            .isNotEqualTo(text("{'items':['a'],'price':1}", Basket.class));
    }

}
