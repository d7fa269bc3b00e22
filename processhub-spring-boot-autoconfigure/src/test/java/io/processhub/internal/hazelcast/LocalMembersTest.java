package io.processhub.internal.hazelcast;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.IntStream;

import io.processhub.hazelcast.HazelcastSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that only ports with a listener are offered as member addresses. */
@Tag("cluster")
class LocalMembersTest {

    @ParameterizedTest
    @ValueSource(strings = { "127.0.0.1", "::1" })
    void listeningPortIsIncluded(String address) throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(address))) {
            int port = socket.getLocalPort();
            String host = address.contains(":") ? "[" + address + "]" : address;
            assertThat(new LocalMembers(address, port, 1).getMembers()).containsExactly(host + ":" + port);
        }
    }

    @Test
    void explicitMembersCanBeAdded() {
        assertThat(new LocalMembers("127.0.0.1", 5701, 0).addMember("10.0.0.7:5701").getMembers())
            .containsExactly("10.0.0.7:5701");
    }

    /** Hazelcast resolves the pattern to an address itself. */
    @Test
    void addressPatternIsNotProbed() {
        assertThat(new LocalMembers("10.0.0.*", 5701, 2).getMembers()).containsExactly("10.0.0.*:5701",
                "10.0.0.*:5702");
    }

    @ParameterizedTest
    @CsvSource({ "5701, 5701, 5702", "5703, 5701, 5704", "6701, 6701, 6702" })
    void memberOnDefaultPortRangeAlsoScansLowerPorts(int port, int first, int last) {
        HazelcastSettings settings = HazelcastSettings.DEFAULT;
        settings = new HazelcastSettings("local", "10.0.0.*", port, 2, settings.join(), List.of(), 1,
                settings.heartbeatInterval(), settings.heartbeatTimeout(), settings.mergeInterval(),
                settings.callTimeout(), settings.shutdownTimeout());
        assertThat(LocalMembers.of(settings).getMembers()).containsExactlyElementsOf(
                IntStream.rangeClosed(first, last).mapToObj((each) -> "10.0.0.*:" + each).toList());
    }

    @Test
    void closedPortIsNoLongerIncluded() throws IOException {
        ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        LocalMembers members = new LocalMembers("127.0.0.1", socket.getLocalPort(), 1);
        assertThat(members.getMembers()).hasSize(1);
        socket.close();
        assertThat(members.getMembers()).isEmpty();
    }

}
