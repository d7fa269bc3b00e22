package io.processhub.internal.hazelcast;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.TcpIpConfig;
import io.processhub.hazelcast.HazelcastSettings;

/**
 * The configured member addresses, with host names replaced by their current IP
 * addresses. Hazelcast reads the list when it joins and whenever it searches for the
 * other side of a network partition. DNS records that are added or changed after startup
 * therefore take effect.
 * <p>
 * Hazelcast must not see the host names, for two reasons. It drops each name that does
 * not resolve to the bind address. If a name does resolve to the bind address, Hazelcast
 * adopts it as this member's identity, even if the name stands for several members.
 */
public final class ListedMembers extends TcpIpConfig {

    /** An IPv4 address, or a range such as {@code 10.0.0.1-7}. */
    private static final Pattern NUMERIC = Pattern.compile("[0-9.*-]+");

    private final boolean ipv6;

    private final int defaultPort;

    /** The result of the latest lookup for each configured entry. */
    private volatile Map<String, List<String>> resolved = Map.of();

    public ListedMembers(HazelcastSettings settings) {
        this.ipv6 = settings.bindAddress().contains(":");
        this.defaultPort = settings.port();
        setEnabled(true).setMembers(settings.members());
    }

    @Override
    public List<String> getMembers() {
        Map<String, List<String>> found = new LinkedHashMap<>();
        super.getMembers().forEach((entry) -> found.put(entry, resolve(entry)));
        this.resolved = found;
        return found.values().stream().flatMap(List::stream).distinct().toList();
    }

    private List<String> resolve(String entry) {
        HostAndPort parts = HostAndPort.parse(entry, this.defaultPort);
        if (NUMERIC.matcher(parts.host()).matches()) {
            return List.of(parts.host() + ":" + parts.port());
        }
        if (parts.host().contains(":")) {
            return List.of(entry);
        }
        try {
            List<InetAddress> all = List.of(InetAddress.getAllByName(parts.host()));
            // If a host has both IPv4 and IPv6 addresses, its member listens on only one
            // kind. Prefer the kind that this member uses.
            List<InetAddress> sameFamily = all.stream()
                .filter((address) -> (address instanceof Inet6Address) == this.ipv6)
                .toList();
            return (sameFamily.isEmpty() ? all : sameFamily).stream()
                .map((address) -> format(address.getHostAddress(), parts.port()))
                .toList();
        }
        catch (UnknownHostException ex) {
            return List.of();
        }
    }

    /**
     * Describe the configured addresses other than this member's own, using the results
     * of the most recent DNS lookup.
     */
    List<String> describePeers(Address self) {
        List<String> peers = new ArrayList<>();
        this.resolved.forEach((entry, addresses) -> {
            List<String> others = addresses.stream().filter((address) -> !isAt(self, address)).toList();
            if (addresses.isEmpty()) {
                peers.add(entry + " (unknown host)");
            }
            else if (!others.isEmpty()) {
                peers.add(others.equals(List.of(entry)) ? entry : entry + " (" + String.join(", ", others) + ")");
            }
        });
        return peers;
    }

    private boolean isAt(Address self, String address) {
        HostAndPort parts = HostAndPort.parse(address, this.defaultPort);
        try {
            return parts.port() == self.getPort() && InetAddress.ofLiteral(parts.host()).equals(self.getInetAddress());
        }
        catch (IllegalArgumentException | UnknownHostException ex) {
            // The entry is a range, which also includes other addresses.
            return false;
        }
    }

    public static String format(String host, int port) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

}
