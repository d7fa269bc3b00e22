package io.processhub.internal.hazelcast.map;

import java.util.Map;

import com.hazelcast.internal.serialization.SerializationService;
import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import com.hazelcast.query.Predicates;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("cluster")
class LocalPredicateTest {

    @Test
    void anotherMemberReceivesAPredicateThatMatchesNothing() {
        SerializationService wire = new DefaultSerializationServiceBuilder().build();
        LocalPredicate<String, String> local = new LocalPredicate<>(String::equals);
        assertThat(local.apply(Map.entry("a", "a"))).isTrue();
        assertThat(wire.<Object>toObject(wire.toData(local))).isEqualTo(Predicates.alwaysFalse());
    }

}
