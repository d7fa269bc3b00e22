package io.processhub.internal.support.context;

import java.util.concurrent.CompletableFuture;

import io.processhub.ChildKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.support.TestApplications.get;
import static org.assertj.core.api.Assertions.assertThat;

@Tag("supervision")
class StoreWaitTest {

    @Test
    void childWaitsUntilTheOutermostWaitOfItsLastThreadHasEnded() {
        ChildKey child = ChildKey.of("store-wait");
        StoreWait other = get(CompletableFuture.supplyAsync(() -> StoreWait.begin(child), Thread::startVirtualThread));
        try (StoreWait _ = StoreWait.begin(child)) {
            StoreWait.begin(child).close();
            other.close();
            other.close();
            assertThat(StoreWait.isWaitingFor(child)).isTrue();
            assertThat(StoreWait.isWaitingFor(ChildKey.of("another"))).isFalse();
        }
        assertThat(StoreWait.isWaitingFor(child)).isFalse();
    }

}
