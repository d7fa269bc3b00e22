package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("cluster")
class WriteWindowTest {

    private static Thread write(WriteWindow window, int bytes, String member) {
        return Thread.startVirtualThread(() -> window.enter(bytes, () -> Set.of(member), new CompletableFuture<>()));
    }

    @Test
    void onlyLargeWritesToTheSameMembersWaitForAResponse() {
        WriteWindow window = new WriteWindow(Duration.ofHours(1));
        CompletableFuture<?> response = new CompletableFuture<>();
        window.enter(2 * WriteWindow.WINDOW_BYTES.get(), () -> Set.of("a"), response);
        Thread large = write(window, WriteWindow.LARGE_BYTES.get(), "a");
        Thread small = write(window, WriteWindow.LARGE_BYTES.get() - 1, "a");
        Thread elsewhere = write(window, WriteWindow.WINDOW_BYTES.get(), "b");
        await().until(() -> !small.isAlive() && !elsewhere.isAlive() && large.getState() == Thread.State.WAITING);
        response.completeExceptionally(new TimeoutException());
        await().until(() -> !large.isAlive());
    }

    @Test
    void lostResponseDoesNotBlockTheWindow() {
        WriteWindow window = new WriteWindow(Duration.ofMillis(10));
        CompletableFuture<?> lost = new CompletableFuture<>();
        window.enter(WriteWindow.WINDOW_BYTES.get(), () -> Set.of("a"), lost);
        Thread next = write(window, WriteWindow.WINDOW_BYTES.get(), "a");
        await().until(() -> !next.isAlive());
        assertThat(lost).isNotDone();
    }

}
