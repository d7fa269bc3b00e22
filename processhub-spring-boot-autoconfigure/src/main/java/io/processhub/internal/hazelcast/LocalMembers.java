package io.processhub.internal.hazelcast;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.hazelcast.config.TcpIpConfig;
import io.processhub.hazelcast.HazelcastSettings;

/**
 * The addresses of possible members on this machine: the ports that currently accept
 * connections, plus any addresses that were added explicitly. Hazelcast reads the list at
 * startup and whenever it searches for the other side of a partition. Closed ports are
 * omitted because Hazelcast would wait 1 s for them at startup, and 5 s for each after a
 * partition.
 */
public final class LocalMembers extends TcpIpConfig {

    /**
     * The connect timeout. It can be short, because the kernel accepts a connection even
     * if the listening process is paused.
     */
    private static final int TIMEOUT_MILLIS = 500;

    private final String address;

    private final int port;

    private final int count;

    /**
     * Create the list for a member. If its port is within the default range, the list
     * also includes the lower ports of that range.
     */
    public static LocalMembers of(HazelcastSettings settings) {
        int first = settings.hasUsualPort() ? HazelcastSettings.DEFAULT.port() : settings.port();
        return new LocalMembers(settings.bindAddress(), first, settings.port() + settings.portCount() - first);
    }

    LocalMembers(String address, int port, int count) {
        this.address = address;
        this.port = port;
        this.count = count;
        setEnabled(true);
    }

    @Override
    public List<String> getMembers() {
        IntStream ports = IntStream.range(this.port, this.port + this.count);
        return Stream
            .concat((isPattern() ? ports : ports.parallel().filter(this::isListenedTo))
                .mapToObj((each) -> ListedMembers.format(this.address, each)), super.getMembers().stream())
            .toList();
    }

    /**
     * Return whether the address is a pattern such as 10.0.0.*, which only Hazelcast can
     * resolve.
     */
    private boolean isPattern() {
        return this.address.contains("*") || this.address.contains("-");
    }

    private boolean isListenedTo(int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(this.address, port), TIMEOUT_MILLIS);
            return true;
        }
        catch (IOException ex) {
            return false;
        }
    }

}
