package io.processhub.platforms;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.Role;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * An application with connections, entities and a schedule. With {@code test.broken},
 * each type of connection fails as its name says, except for {@code unaffected}.
 */
@EnableAutoConfiguration
@Import({ Connections.Throwing.class, Connections.ThrowingPair.class, Connections.Hanging.class,
        Connections.HangingPair.class, Connections.Unaffected.class, Connections.Leader.class, Connections.Api.class,
        Feeds.Counter.class, Feeds.Api.class })
public class Connections {

    static final List<String> TYPES = List.of("throwing", "throwing-pair", "hanging", "hanging-pair", "unaffected");

    static final int PER_TYPE = 18;

    /** The only child of its type, which throws in the broken release. */
    static final String LEADER = "leader.0";

    /** A unique token for each open connection, by the ID of its child. */
    private static final Map<String, String> OPEN = new ConcurrentHashMap<>();

    public static void main(String[] args) {
        SpringApplication.run(Connections.class, args);
    }

    /** Return the IDs of some children of each type, and the leader with the first. */
    static List<String> ids(int from, int to) {
        return Stream
            .concat(TYPES.stream().flatMap((type) -> IntStream.range(from, to).mapToObj((i) -> type + "." + i)),
                    Stream.of(LEADER).filter((_) -> from == 0))
            .toList();
    }

    abstract static class Connection implements ChildProcess<Void> {

        @Value("${test.broken}")
        private boolean broken;

        abstract void connectInBrokenRelease() throws Exception;

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            while (true) {
                child.awaitActiveRole();
                if (this.broken) {
                    connectInBrokenRelease();
                }
                OPEN.put(child.key().value(), UUID.randomUUID().toString());
                try {
                    while (child.isActive() && child.role() == Role.ACTIVE) {
                        child.heartbeat();
                        child.sleep(Duration.ofMillis(250));
                    }
                }
                finally {
                    OPEN.remove(child.key().value());
                }
            }
        }

    }

    @HubProcess(value = "throwing", heartbeatTimeout = "5s")
    static class Throwing extends Connection {

        @Override
        void connectInBrokenRelease() throws IOException {
            throw new IOException("Unknown protocol");
        }

    }

    @HubProcess("leader")
    static class Leader extends Throwing {

    }

    @HubProcess(value = "throwing-pair", heartbeatTimeout = "5s")
    static class ThrowingPair extends Throwing {

    }

    @HubProcess(value = "hanging", heartbeatTimeout = "5s")
    static class Hanging extends Connection {

        @Override
        void connectInBrokenRelease() throws InterruptedException {
            new CountDownLatch(1).await();
        }

    }

    @HubProcess(value = "hanging-pair", heartbeatTimeout = "5s")
    static class HangingPair extends Hanging {

    }

    @HubProcess(value = "unaffected", heartbeatTimeout = "5s")
    static class Unaffected extends Connection {

        @Override
        void connectInBrokenRelease() {
        }

    }

    @RestController
    static class Api {

        private final ProcessHubTemplate hub;

        Api(ProcessHubTemplate hub) {
            this.hub = hub;
        }

        /** Start the children. Those of a "pair" type have a standby. */
        @GetMapping("/connect")
        void connect(int from, int to) {
            this.hub
                .startAll(ids(from, to).stream()
                    .map((id) -> ChildSpec.of(id, id.substring(0, id.indexOf('.')), null)
                        .replicas(id.contains("pair") ? 2 : 1))
                    .toList())
                .join()
                .orThrow();
        }

        @GetMapping("/increment")
        int increment(String id) {
            return this.hub.entity(Feeds.CounterApi.class, id).increment();
        }

        @GetMapping("/connections")
        Map<String, String> connections() {
            return OPEN;
        }

    }

}
