package io.processhub.internal.execution.entity;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.storage.store.StateStore;
import io.processhub.test.TestClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("entities")
@Tag("actuator")
class UndefinedTypesTest {

    @Test
    void searchDuringAJoinOrWithoutTheQuorumErasesNothing() {
        TestClock clock = new TestClock();
        RegistryView records = new RegistryView();
        records.apply(new ChildRecord(ChildSpec.of("a", "ancient", null), 1, 1, List.of(), 1, 0));
        Member member = new Member(new MemberId("a#1"), "a", "a", 1, Map.of(), Member.Status.UP,
                new Member.Application("shop", "2", Set.of("wallet"), Set.of(), "", 0), "a");
        StateStore unused = (StateStore) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[] { StateStore.class }, (_, _, _) -> null);
        AtomicBoolean certain = new AtomicBoolean(true);
        UndefinedTypes types = new UndefinedTypes(new HubStores(unused), clock, records, () -> List.of(member),
                (_) -> certain.get());
        for (boolean duringSearch : List.of(true, true, false)) {
            certain.set(duringSearch);
            clock.advance(Duration.ofMinutes(1));
            types.poll();
        }
        assertThat(types.problem()).isNull();
        certain.set(true);
        assertThat(types.problem()).contains("[ancient]");
    }

}
