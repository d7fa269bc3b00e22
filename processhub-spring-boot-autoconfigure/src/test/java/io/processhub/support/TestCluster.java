package io.processhub.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

import io.processhub.test.FreePorts;

/**
 * The settings of an isolated cluster, which has a unique name and its own port range.
 */
public final class TestCluster {

    private static final int PORTS = 10;

    private final String name = "test-" + UUID.randomUUID();

    private final int port = FreePorts.first(PORTS);

    public int port() {
        return this.port;
    }

    public String name() {
        return this.name;
    }

    /** Return the properties of a member of this cluster, followed by the given ones. */
    public String[] properties(String... more) {
        List<String> properties = new ArrayList<>(
                List.of("spring.main.banner-mode=off", "logging.level.io.processhub=info",
                        "processhub.cluster.name=" + this.name, "processhub.cluster.port=" + this.port));
        properties.addAll(Arrays.asList(more));
        return properties.toArray(String[]::new);
    }

    public static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.1"));
    }

}
