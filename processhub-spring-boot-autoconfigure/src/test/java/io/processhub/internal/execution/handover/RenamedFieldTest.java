package io.processhub.internal.execution.handover;

import io.processhub.ChildContext;
import io.processhub.Handover;
import io.processhub.HubEntity;
import io.processhub.Json;
import io.processhub.internal.execution.type.ArgsJson;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.test.ChildTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Another release has stored a {@link Handover}'s state, or a child's arguments. */
@Tag("handover")
@Tag("upgrades")
class RenamedFieldTest {

    @Test
    void stateWithARenamedFieldIsRejectedAndStays() {
        try (ChildTestKit kit = ChildTestKit.entity(Counter.class, "a").stateJson("{\"cents\":700}")) {
            assertThatThrownBy(() -> kit.start().client(Api.class).add())
                .hasStackTraceContaining("may have been renamed");
            assertThat(kit.savedJson()).contains("{\"cents\":700}");
        }
    }

    @Test
    void fieldOfANewerReleaseIsKept() {
        try (ChildTestKit kit = ChildTestKit.entity(Counter.class, "a")
            .stateJson("{\"amount\":700,\"currency\":\"EUR\"}")
            .start()) {
            assertThat(kit.client(Api.class).add()).isEqualTo(701);
            assertThat(kit.savedJson()).contains("{\"amount\":701,\"currency\":\"EUR\"}");
        }
    }

    @Test
    void argumentsWithARenamedFieldAreRejected() {
        assertThatThrownBy(() -> new ArgsJson(ValueJson.PLAIN).decode(new Json("{\"cents\":700}"),
                ResolvableType.forClass(Total.class)))
            .hasMessageContaining("cents");
    }

    record Total(long amount) {
    }

    interface Api {

        long add();

    }

    @HubEntity("counter")
    static class Counter implements Api, Handover<Total> {

        private final ChildContext<Void> child;

        private long amount;

        Counter(ChildContext<Void> child) {
            this.child = child;
        }

        @Override
        public long add() {
            this.child.save(new Total(++this.amount));
            return this.amount;
        }

        @Override
        public Total exportState() {
            return new Total(this.amount);
        }

        @Override
        public void importState(Total state) {
            this.amount = state.amount();
        }

    }

}
