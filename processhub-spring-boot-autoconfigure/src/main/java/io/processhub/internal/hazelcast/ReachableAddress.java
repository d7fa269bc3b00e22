package io.processhub.internal.hazelcast;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Selects the address of this machine that other members are most likely to reach. */
public final class ReachableAddress {

    private static final Pattern HOST = Pattern.compile("//(?:[^/@?]*@)?(\\[[^]]+]|[^:/,;?]+)");

    private ReachableAddress() {
    }

    /**
     * Return the address from which this machine reaches the database, because all
     * members have a network in common with it. If the database or its proxy is local,
     * return that of the interface with the default route, or else of the first one.
     */
    public static String find(String jdbcUrl) {
        return towardDatabase(jdbcUrl).or(ReachableAddress::ofInterfaces)
            .orElseGet(InetAddress::getLoopbackAddress)
            .getHostAddress()
            .replaceFirst("%.*", "");
    }

    private static Optional<InetAddress> towardDatabase(String jdbcUrl) {
        Matcher host = HOST.matcher(jdbcUrl);
        if (!host.find()) {
            return Optional.empty();
        }
        // Connecting a datagram socket only looks up the route. It sends nothing.
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(host.group(1), 1));
            return Optional.of(socket.getLocalAddress()).filter(ReachableAddress::isRoutable);
        }
        catch (IOException ex) {
            return Optional.empty();
        }
    }

    private static Optional<InetAddress> ofInterfaces() {
        try {
            List<String> preferred = withDefaultRoute();
            List<NetworkInterface> interfaces = new ArrayList<>();
            for (NetworkInterface candidate : NetworkInterface.networkInterfaces().toList()) {
                if (candidate.isUp() && !candidate.isLoopback()) {
                    interfaces.add(candidate);
                }
            }
            interfaces
                .sort(Comparator.comparing((NetworkInterface candidate) -> !preferred.contains(candidate.getName()))
                    .thenComparingInt(NetworkInterface::getIndex));
            return interfaces.stream()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(ReachableAddress::isRoutable)
                .min(Comparator.comparing(Inet6Address.class::isInstance));
        }
        catch (IOException ex) {
            return Optional.empty();
        }
    }

    /**
     * Return the names of the interfaces that have a default route. Only Linux lists
     * them.
     */
    private static List<String> withDefaultRoute() throws IOException {
        Path routes = Path.of("/proc/net/route");
        return !Files.isReadable(routes) ? List.of()
                : Files.readAllLines(routes)
                    .stream()
                    .filter((line) -> line.matches("\\S+\t00000000\t.*"))
                    .map((line) -> line.substring(0, line.indexOf('\t')))
                    .toList();
    }

    private static boolean isRoutable(InetAddress address) {
        return !address.isLoopbackAddress() && !address.isLinkLocalAddress() && !address.isAnyLocalAddress();
    }

}
