package io.processhub.internal.storage.store;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("state")
class BlockingStateQueueTest {

    @Test
    void aBatchThatOvertakesASlowOneHasTheApplicationsClassLoader() throws IOException {
        CompletableFuture<Boolean> slow = new CompletableFuture<>();
        ClassLoader original = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader application = new URLClassLoader(new URL[0], original)) {
            // Starts the JDK's timer, which could otherwise inherit the loader.
            new CompletableFuture<>().completeOnTimeout(true, 1, TimeUnit.MILLISECONDS).join();
            ClassUtils.overrideThreadContextClassLoader(application);
            StateQueue<StateQueue.Command, ClassLoader> queue = StateQueue.blocking((batch) -> {
                ChildKey key = batch.getFirst().key();
                if (key.equals(ChildKey.of("slow"))) {
                    slow.join();
                }
                return Map.of(key, Thread.currentThread().getContextClassLoader());
            });
            var _ = queue.send(() -> ChildKey.of("slow"));
            assertThat(queue.send(() -> ChildKey.of("next")).join()).isSameAs(application);
        }
        finally {
            slow.complete(true);
            ClassUtils.overrideThreadContextClassLoader(original);
        }
    }

}
