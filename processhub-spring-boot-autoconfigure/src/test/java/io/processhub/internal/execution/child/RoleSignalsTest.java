package io.processhub.internal.execution.child;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.ChildKey;
import io.processhub.Role;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("replicas")
class RoleSignalsTest {

    private final List<Role> delivered = new CopyOnWriteArrayList<>();

    private static RoleNotifier signals() {
        return new RoleNotifier(ChildKey.of("k"), "hub/k#1", (role) -> true);
    }

    @Test
    void initialRolesAreDeliveredOnOpenAndLaterOnesInOrder() {
        RoleNotifier signals = signals();
        signals.add(Role.PASSIVE);
        signals.add(Role.ACTIVE);
        signals.open(this.delivered::add);
        assertThat(this.delivered).containsExactly(Role.PASSIVE, Role.ACTIVE);
        signals.add(Role.PASSIVE);
        signals.add(Role.ACTIVE);
        await().until(() -> this.delivered.size() == 4);
        assertThat(this.delivered).containsExactly(Role.PASSIVE, Role.ACTIVE, Role.PASSIVE, Role.ACTIVE);
    }

    @Test
    void onlyEnabledRolesAreDelivered() {
        RoleNotifier signals = new RoleNotifier(ChildKey.of("k"), "hub/k#1", (role) -> role == Role.ACTIVE);
        signals.add(Role.PASSIVE);
        signals.add(Role.ACTIVE);
        signals.open(this.delivered::add);
        assertThat(this.delivered).containsExactly(Role.ACTIVE);
    }

    @Test
    void deliveryContinuesAfterCallbackThrows() {
        RoleNotifier signals = signals();
        signals.add(Role.PASSIVE);
        signals.open((role) -> {
            this.delivered.add(role);
            throw new IllegalStateException("no");
        });
        signals.add(Role.ACTIVE);
        await().untilAsserted(() -> assertThat(this.delivered).containsExactly(Role.PASSIVE, Role.ACTIVE));
    }

    @Test
    void callbacksNeverOverlapAndEndWaitsForRunningOne() throws Exception {
        RoleNotifier signals = signals();
        AtomicInteger inside = new AtomicInteger();
        CountDownLatch begun = new CountDownLatch(1);
        signals.open((role) -> {
            assertThat(inside.incrementAndGet()).isEqualTo(1);
            begun.countDown();
            try {
                Thread.sleep(Long.MAX_VALUE);
            }
            finally {
                this.delivered.add(role);
                inside.decrementAndGet();
            }
        });
        signals.add(Role.ACTIVE);
        signals.add(Role.PASSIVE);
        begun.await();
        signals.end();
        assertThat(inside).hasValue(0);
        assertThat(this.delivered).containsExactly(Role.ACTIVE);
        signals.add(Role.ACTIVE);
        assertThat(this.delivered).hasSize(1);
    }

}
