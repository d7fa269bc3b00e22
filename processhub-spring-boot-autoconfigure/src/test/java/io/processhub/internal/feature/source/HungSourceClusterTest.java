package io.processhub.internal.feature.source;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.storage.jdbc.Notes;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

import static org.awaitility.Awaitility.await;

@Tag("sources")
@Tag("variation")
class HungSourceClusterTest {

    /** The first poll reads from a dead connection, and the second ignores interrupts. */
    @Test
    void hungPollsAreAbandonedAndPollingContinues() throws IOException {
        CompletableFuture<Boolean> testEnded = new CompletableFuture<>();
        AtomicInteger polls = new AtomicInteger();
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket connection = new Socket(silent.getInetAddress(), silent.getLocalPort())) {
            ChildSource source = () -> Stream.of(ChildSpec.of(switch (polls.incrementAndGet()) {
                case 1 -> "read-" + connection.getInputStream().read();
                case 2 -> "late-" + testEnded.join();
                default -> "current";
            }, "note", null));
            try (ConfigurableApplicationContext context = TestApplications.run(
                    new SpringApplicationBuilder(Application.class)
                        .initializers((starting) -> starting.getBeanFactory().registerSingleton("tenants", source)),
                    new TestCluster().properties("processhub.sources.interval=100ms",
                            "processhub.sources.timeout=200ms"))) {

                await().until(() -> context.getBean(ProcessHubTemplate.class).find("current").isPresent());
                await().until(connection::isClosed);
            }
        }
        finally {
            testEnded.complete(true);
        }
    }

    @PlainApplication
    @Import(Notes.DurableNote.class)
    static class Application {

    }

}
