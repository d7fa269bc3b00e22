package io.processhub.examples.tenants.queued;

import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import io.processhub.Role;
import io.processhub.test.ChildTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.transaction.support.TransactionOperations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("supervision")
class QueuedConnectionTest {

    @Test
    void promotedStandbyContinuesAfterTheCursor() {
        EventClient client = new EventClient() {
            @Override
            public AutoCloseable connect(URI url, String password, long after, Consumer<Long> onEvent,
                    Consumer<Exception> onDisconnect) {
                onEvent.accept(after + 1);
                return null;
            }
        };
        List<Long> handled = new CopyOnWriteArrayList<>();
        QueuedConnection.Handler handler = (_, event) -> handled.add(event);
        var args = new QueuedConnection.Args(URI.create("http://localhost"), "secret");
        try (ChildTestKit kit = ChildTestKit.ofType(QueuedConnection.class, "t1", args)) {
            kit.with(client, handler, TransactionOperations.withoutTransaction());
            kit.state(new QueuedConnection.Cursor(41)).role(Role.PASSIVE).start();
            kit.changeRole(Role.ACTIVE);

            await().untilAsserted(() -> assertThat(kit.savedState()).contains(new QueuedConnection.Cursor(42)));
            assertThat(handled).containsExactly(42L);
            await().until(() -> kit.heartbeats() == 1);
        }
    }

}
