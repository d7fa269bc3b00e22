package io.processhub.internal.hazelcast;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import com.hazelcast.cluster.Address;
import io.processhub.support.FixedPlacement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("cluster")
class MemberPortProbeTest {

    /** Start a server that sends the same text on every connection. */
    private static ServerSocket serverSending(String address, String word) throws IOException {
        ServerSocket socket = new ServerSocket(0, 5, InetAddress.ofLiteral(address));
        Thread.startVirtualThread(() -> {
            while (!socket.isClosed()) {
                try (Socket caller = socket.accept()) {
                    caller.getOutputStream().write(word.getBytes(US_ASCII));
                }
                catch (IOException ex) {
                    // The test has closed the socket.
                }
            }
        });
        return socket;
    }

    private static Address address(ServerSocket socket) {
        return new Address(socket.getInetAddress(), socket.getLocalPort());
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void nonMemberPortIsExcludedAndLoggedOnce(CapturedOutput output) throws IOException {
        try (ServerSocket member = serverSending("127.0.0.1", "HZC");
                ServerSocket another = serverSending("::1", "HZC");
                ServerSocket stranger = serverSending("127.0.0.1", "HTTP/1.1 400 Bad Request")) {
            Address absent = new Address("127.0.0.1", FixedPlacement.ports());
            List<Address> all = List.of(address(member), address(another), address(stranger), absent);
            MemberPortProbe probe = new MemberPortProbe(new MemberTls(null), "test");
            assertThat(probe.candidates(all, Duration.ZERO)).containsExactlyInAnyOrder(address(member),
                    address(another), absent);
            assertThat(probe.candidates(all, Duration.ZERO)).hasSize(3);
            await().untilAsserted(
                    () -> assertThat(output).containsOnlyOnce("on port " + stranger.getLocalPort() + " of 127.0.0.1"));
        }
    }

    /** Simulates that the only existing member is paused. */
    @Test
    void initiallySilentMemberIsAwaitedIfNoOtherResponds() throws IOException {
        List<Socket> unanswered = new CopyOnWriteArrayList<>();
        try (ServerSocket member = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread.startVirtualThread(() -> {
                while (!member.isClosed()) {
                    try {
                        Socket caller = member.accept();
                        if (unanswered.size() < 2) {
                            unanswered.add(caller);
                        }
                        else {
                            caller.getOutputStream().write("HZC".getBytes(US_ASCII));
                        }
                    }
                    catch (IOException ex) {
                        // The test has closed the socket.
                    }
                }
            });
            MemberPortProbe probe = new MemberPortProbe(new MemberTls(null), "test", 50);
            assertThat(probe.candidates(List.of(address(member)), Duration.ofSeconds(30)))
                .containsExactly(address(member));
            assertThat(unanswered).hasSize(2);
        }
    }

}
