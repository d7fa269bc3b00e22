package io.processhub.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.StartOptions;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.EventListener;

import static org.awaitility.Awaitility.await;

/** A small application in two versions. The second version adds a child type. */
@PlainApplication
@Import(DeployedApplication.Counter.class)
public class DeployedApplication {

    /**
     * Reports events to the {@link DeploymentRecorder} and waits for each acknowledgment.
     * Uses its own thread, because interrupting the child would close the socket.
     */
    public static final class RecorderClient {

        private final Executor thread = Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());

        private final Socket socket;

        private final String sender;

        RecorderClient(int port, String sender) throws IOException {
            this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
            this.sender = sender;
        }

        public void report(String what, String more) {
            CompletableFuture.runAsync(() -> send(what + " " + this.sender + " " + more + "\n"), this.thread).join();
        }

        private void send(String line) {
            try {
                this.socket.getOutputStream().write(line.getBytes(StandardCharsets.UTF_8));
                if (this.socket.getInputStream().read() < 0) {
                    throw new IOException("the witness is gone");
                }
            }
            catch (IOException ex) {
                throw new UncheckedIOException(ex);
            }
        }

    }

    /** Counts in steps and resumes from its handed-over state. */
    @HubProcess("counter")
    public static class Counter implements ChildProcess<Counter.@Nullable Args>, Handover<Long> {

        private final RecorderClient witness;

        private long count;

        Counter(RecorderClient witness) {
            this.witness = witness;
        }

        public record Args(int step) {
        }

        @Override
        public void run(ChildContext<@Nullable Args> child) throws Exception {
            Args args = child.args();
            int step = (args != null) ? args.step() : 1;
            this.witness.report("begin", child.key() + " " + step + " " + this.count);
            try {
                while (child.isActive()) {
                    child.sleep(Duration.ofMillis(500));
                    this.count += step;
                }
            }
            finally {
                this.witness.report("end", child.key() + " " + step + " " + this.count);
            }
        }

        @Override
        public Long exportState() {
            return this.count;
        }

        @Override
        public void importState(Long state) {
            this.count = state;
        }

    }

    @Bean
    RecorderClient witness(@Value("${test.witness}") int port, @Value("${test.member}") String member,
            @Value("${spring.application.version}") String version) throws IOException {
        return new RecorderClient(port, member + " " + version);
    }

    /** A child type that exists only in the second version. */
    @Bean
    @HubProcess("report")
    @Profile("v2")
    ChildProcess<Void> report(RecorderClient witness) {
        return (child) -> {
            witness.report("begin", child.key() + " 0 0");
            try {
                child.sleep(Duration.ofDays(1));
            }
            finally {
                witness.report("end", child.key() + " 0 0");
            }
        };
    }

    @Bean
    ApplicationRunner children(ProcessHubTemplate hub, @Value("${test.children:0}") int count) {
        return (arguments) -> {
            if (count > 0) {
                hub.startAll(IntStream.range(0, count)
                    .mapToObj((i) -> ChildSpec.of("c-" + i, Counter.class, new Counter.Args(1)))
                    .toList(), StartOptions.defaults().timeout(Duration.ofSeconds(30))).join().orThrow();
            }
        };
    }

    /** Report "up" once this member accepts children. */
    @EventListener
    void ready(ApplicationReadyEvent event) {
        ProcessHubTemplate hub = event.getApplicationContext().getBean(ProcessHubTemplate.class);
        RecorderClient witness = event.getApplicationContext().getBean(RecorderClient.class);
        Thread.ofVirtual().start(() -> {
            await().until(() -> hub.localMember().isUp());
            witness.report("up", "");
        });
    }

    static void main(String[] arguments) {
        SpringApplication.run(DeployedApplication.class, arguments);
    }

}
