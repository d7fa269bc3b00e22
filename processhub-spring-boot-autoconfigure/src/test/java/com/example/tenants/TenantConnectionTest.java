package com.example.tenants;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.processhub.Role;
import io.processhub.restart.ExitReason;
import io.processhub.test.ChildTestKit;
import org.junit.jupiter.api.Test;

import org.springframework.transaction.support.TransactionOperations;

import static org.assertj.core.api.Assertions.assertThat;

class TenantConnectionTest {

    @Test
    void promotedStandbyContinuesAfterTheCursor() {
        EventClient client = new EventClient() {
            @Override
            public AutoCloseable connect(URI url, String password, long after, Consumer<Long> onEvent,
                    Consumer<Exception> onDisconnect) {
                onEvent.accept(after + 1);
                onDisconnect.accept(new IOException("Disconnected"));
                return null;
            }
        };
        List<Long> handled = new ArrayList<>();
        TenantConnection.Handler handler = (_, event) -> handled.add(event);
        var args = new TenantConnection.Args(URI.create("http://localhost"), "secret");
        try (ChildTestKit kit = ChildTestKit.ofType(TenantConnection.class, "t1", args)) {
            kit.with(client, handler, TransactionOperations.withoutTransaction());
            kit.state(new TenantConnection.Cursor(41)).role(Role.PASSIVE).start().timePasses(Duration.ofSeconds(1));
            assertThat(handled).isEmpty();

            kit.changeRole(Role.ACTIVE);
            kit.timePasses(Duration.ofSeconds(1));
            assertThat(kit.awaitEnd()).isInstanceOf(ExitReason.Failed.class);
            assertThat(handled).containsExactly(42L);
            assertThat(kit.savedState()).contains(new TenantConnection.Cursor(42));
        }
    }

}
