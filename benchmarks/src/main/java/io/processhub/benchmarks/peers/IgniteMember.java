package io.processhub.benchmarks.peers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.benchmarks.member.Console;
import io.processhub.benchmarks.member.Echo;
import io.processhub.benchmarks.member.Journal;
import org.apache.ignite.Ignite;
import org.apache.ignite.Ignition;
import org.apache.ignite.configuration.DataRegionConfiguration;
import org.apache.ignite.configuration.DataStorageConfiguration;
import org.apache.ignite.configuration.IgniteConfiguration;
import org.apache.ignite.logger.java.JavaLogger;
import org.apache.ignite.services.Service;
import org.apache.ignite.services.ServiceConfiguration;
import org.apache.ignite.spi.communication.tcp.TcpCommunicationSpi;
import org.apache.ignite.spi.discovery.tcp.TcpDiscoverySpi;
import org.apache.ignite.spi.discovery.tcp.ipfinder.vm.TcpDiscoveryVmIpFinder;

/** An Apache Ignite node that runs each child as a singleton service. */
public final class IgniteMember {

    /** JVM flags that open the JDK packages that Ignite accesses. */
    public static final List<String> JVM = Stream
        .of("java.io", "java.lang.invoke", "java.lang.reflect", "java.math", "java.net", "java.nio", "java.text",
                "java.time", "java.util", "java.util.concurrent", "java.util.concurrent.atomic",
                "java.util.concurrent.locks", "jdk.internal.access", "jdk.internal.misc", "sun.util.calendar")
        .map((name) -> "--add-opens=java.base/" + name + "=ALL-UNNAMED")
        .toList();

    private static final Journal JOURNAL = new Journal();

    private static final int PORTS = 9;

    private static final long POLL_NANOS = 1_000_000;

    private IgniteMember() {
    }

    /**
     * Start a node. The arguments are the cluster name, its first port and the node's
     * number.
     */
    public static void main(String[] args) throws IOException {
        Console console = new Console();
        Logger.getLogger("").setLevel(Level.WARNING);
        int port = Integer.parseInt(args[1]);
        Ignite ignite = Ignition.start(configuration(args[0], port, args[2]));
        JOURNAL.membersChanged();
        Map<String, Echo> proxies = new ConcurrentHashMap<>();
        console.on("id", (_) -> args[2])
            .on("age",
                    (_) -> ignite.cluster()
                        .nodes()
                        .stream()
                        .filter((node) -> node.order() < ignite.cluster().localNode().order())
                        .count())
            .on("members", (words) -> awaitMembers(ignite, Integer.parseInt(words.getFirst())))
            .on("start", (words) -> start(ignite, Integer.parseInt(words.get(1))))
            .on("leave", (_) -> Journal.now() + " " + left())
            .serve(JOURNAL,
                    (child) -> proxies
                        .computeIfAbsent(child, (name) -> ignite.services().serviceProxy(name, Echo.class, false))
                        .echo("ping"));
    }

    /**
     * Configure the fastest failure detection that Ignite's documentation considers safe
     * on a reliable network.
     */
    private static IgniteConfiguration configuration(String cluster, int port, String number) {
        TcpDiscoveryVmIpFinder addresses = new TcpDiscoveryVmIpFinder();
        addresses.setAddresses(List.of("127.0.0.1:" + port + ".." + (port + PORTS)));
        TcpDiscoverySpi discovery = new TcpDiscoverySpi();
        discovery.setIpFinder(addresses);
        discovery.setLocalAddress("127.0.0.1");
        discovery.setLocalPort(port);
        discovery.setLocalPortRange(PORTS);
        TcpCommunicationSpi communication = new TcpCommunicationSpi();
        communication.setLocalAddress("127.0.0.1");
        communication.setLocalPort(port + PORTS + 1);
        communication.setLocalPortRange(PORTS);
        return new IgniteConfiguration().setIgniteInstanceName(cluster + "-" + number)
            .setDiscoverySpi(discovery)
            .setCommunicationSpi(communication)
            .setFailureDetectionTimeout(3000)
            .setSystemWorkerBlockedTimeout(60_000)
            .setWorkDirectory(Path.of("target", "ignite").toAbsolutePath().toString())
            .setMetricsLogFrequency(0)
            .setGridLogger(new JavaLogger())
            .setDataStorageConfiguration(new DataStorageConfiguration().setDefaultDataRegionConfiguration(
                    new DataRegionConfiguration().setInitialSize(64L << 20).setMaxSize(128L << 20)));
    }

    private static long awaitMembers(Ignite ignite, int count) {
        while (ignite.cluster().forServers().nodes().size() != count) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return Journal.now();
    }

    private static String start(Ignite ignite, int count) {
        List<ServiceConfiguration> services = IntStream.range(0, count)
            .mapToObj((i) -> new ServiceConfiguration().setName("c" + i)
                .setService(new Child("c" + i))
                .setTotalCount(1)
                .setMaxPerNodeCount(1))
            .toList();
        long began = Journal.now();
        ignite.services().deployAll(services);
        return began + " " + Journal.now();
    }

    private static long left() {
        Ignition.stopAll(false);
        return Journal.now();
    }

    /** A service that only records its start and stop, and echoes calls. */
    private static final class Child implements Service, Echo {

        private final String name;

        Child(String name) {
            this.name = name;
        }

        @Override
        public void execute() {
            JOURNAL.begun(this.name);
        }

        @Override
        public void cancel() {
            JOURNAL.ended(this.name);
        }

        @Override
        public String echo(String text) {
            return text;
        }

    }

}
