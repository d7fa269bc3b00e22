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
 * Members on the ports of this machine: those on which somebody listens at the moment,
 * and others that were added. Hazelcast asks for them when it starts, and whenever it
 * looks for the other side of a split. It would wait a second for ports without a
 * listener, and five for each of them after a split.
 */
public final class LocalMembers extends TcpIpConfig {

    /** The kernel answers, even if the process is paused. */
    private static final int TIMEOUT_MILLIS = 500;

    private final String address;

    private final int port;

    private final int count;

    /**
     * Those who may find the member that has these settings. Whoever was given the second
     * of the usual ports looks at the first one too.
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
        String host = this.address.contains(":") ? "[" + this.address + "]" : this.address;
        IntStream ports = IntStream.range(this.port, this.port + this.count);
        return Stream
            .concat((isPattern() ? ports : ports.parallel().filter(this::isListenedTo))
                .mapToObj((each) -> host + ":" + each), super.getMembers().stream())
            .toList();
    }

    /** One of several addresses, such as 10.0.0.*; Hazelcast knows which. */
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
