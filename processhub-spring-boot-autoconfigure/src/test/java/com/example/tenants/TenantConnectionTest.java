package com.example.tenants;

import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import io.processhub.Role;
import io.processhub.test.ChildTestKit;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.support.TransactionOperations;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class TenantConnectionTest {

    @Test
    void promotedStandbyContinuesAfterTheCursor() {
        EventClient client = new EventClient() {
            @Override
            public AutoCloseable connect(Account account, long after, Listener listener) {
                listener.onEvent(after + 1);
                return null;
            }
        };
        List<Long> stored = new CopyOnWriteArrayList<>();
        EventStore events = (_, event) -> stored.add(event);
        var account = new EventClient.Account(URI.create("http://localhost"), "secret");
        try (ChildTestKit kit = ChildTestKit.ofType(TenantConnection.class, "t1", account)) {
            kit.with(client, events, TransactionOperations.withoutTransaction());
            kit.state(41L).role(Role.PASSIVE).start();
            kit.changeRole(Role.ACTIVE);

            await().untilAsserted(() -> assertThat(kit.savedState()).contains(42L));
            assertThat(stored).containsExactly(42L);
            assertThat(kit.heartbeats()).isOne();
        }
    }

}
