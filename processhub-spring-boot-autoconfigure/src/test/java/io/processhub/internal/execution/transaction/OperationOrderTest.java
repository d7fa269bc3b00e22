package io.processhub.internal.execution.transaction;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ErasureSelector;
import io.processhub.ProcessHubException;
import io.processhub.internal.feature.erasure.ErasureScope;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.StoredMessage.Invocation;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.support.H2Databases;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

@Tag("transactions")
@Tag("erasure")
class OperationOrderTest {

    private static final String ERASED = "@entity/user/7";

    private static final String OTHER = "@entity/user/other";

    private final OperationOrder order = new OperationOrder("hub");

    private final AtomicInteger comparisons = new AtomicInteger();

    @Test
    void messageIsComparedOnlyWithTheErasuresOfItsParties() {
        new TransactionTemplate(new JdbcTransactionManager(new DriverManagerDataSource(H2Databases.url())))
            .executeWithoutResult((transaction) -> {
                transaction.setRollbackOnly();
                IntStream.range(0, 100).forEach((i) -> erase(ErasureSelector.ofEntity("user", String.valueOf(i))));
                send(OTHER, OTHER, OTHER);
                assertThat(this.comparisons).hasValue(0);

                assertThatIllegalStateException().isThrownBy(() -> send(ERASED, OTHER, OTHER));
                assertThatIllegalStateException().isThrownBy(() -> send(OTHER, ERASED, OTHER));
                assertThatIllegalStateException().isThrownBy(() -> send(OTHER, OTHER, ERASED));
                erase(ErasureSelector.ofPrefix("oth"));
                assertThatIllegalStateException().isThrownBy(() -> send(OTHER, OTHER, OTHER));
            });
    }

    @ExtendWith(OutputCaptureExtension.class)
    @Test
    void heldDeletionThatFailsIsLogged(CapturedOutput output) {
        CompletableFuture<Void> work = new CompletableFuture<>();
        CompletableFuture<Void> result = this.order.delete(ChildKey.of(OTHER), new CompletableFuture<>(),
                Duration.ofDays(1), () -> work);
        work.completeExceptionally(new ProcessHubException("no connection"));
        assertThat(result).isCompletedExceptionally();
        assertThat(output).containsOnlyOnce("Failed to delete '" + OTHER + "'").contains("no connection");
    }

    private void erase(ErasureSelector selector) {
        ErasureScope scope = new ErasureScope(selector);
        var _ = this.order.erase(selector, scope.single(),
                (_, message) -> this.comparisons.incrementAndGet() > 0 && scope.concerns(message),
                CompletableFuture::allOf);
    }

    private void send(String sender, String receiver, String compensated) {
        this.order.send(new StoredMessage("id", "id", sender, new Invocation(receiver, "work()", "[]"),
                ValueJson.PLAIN.write(new Invocation(compensated, "undo()", "[]"), Invocation.class), "", 1, 0,
                StoredMessage.Status.PENDING, 0, null), false, () -> {
                });
    }

}
