package io.processhub.internal.hazelcast.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.internal.server.tcp.TcpServerConnection;
import com.hazelcast.test.Accessors;
import io.micrometer.core.instrument.MeterRegistry;
import io.processhub.ChildSpec;
import io.processhub.internal.hazelcast.HazelcastBackups;
import io.processhub.internal.hazelcast.tls.TlsMembers.Notes;
import io.processhub.internal.hazelcast.tls.TlsMembers.Starting;
import io.processhub.support.Children;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCa;
import io.processhub.support.TestCa.Identity;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

/** Tests what TLS between members hides, whom it rejects, and certificate rotation. */
@Tag("security")
@Tag("cluster")
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class TlsClusterTest {

    private static final List<String> MARKERS = List.of("ARGS-MARKER", "STATE-MARKER", "CALL-MARKER", "REPLY-MARKER");

    private static final List<String> IDS = IntStream.range(0, 12).mapToObj((i) -> "n" + i).toList();

    @AutoClose
    private final TlsMembers members = new TlsMembers();

    private final Path files;

    private final TestCa ca;

    TlsClusterTest(@TempDir Path files) throws IOException {
        this.files = files;
        this.ca = new TestCa(files, "first-ca");
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void relaySeesDataOnlyWithoutTls(boolean tls) throws IOException {
        int port = this.members.cluster.port();
        try (RecordingRelay toA = new RecordingRelay(port + 2, port);
                RecordingRelay toB = new RecordingRelay(port + 3, port + 1)) {
            List<Starting> both = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                String[] relayed = { "test.relay=127.0.0.1:" + (port + 2 + i), "processhub.cluster.secret=s3cret",
                        "processhub.cluster.join.members=127.0.0.1:" + (port + 2) + ",127.0.0.1:" + (port + 3) };
                both.add(
                        this.members
                            .beginAt(port + i,
                                    tls ? this.ca.issue("member").writeTo(this.files.resolve("m" + i), relayed)
                                            : relayed)
                            .awaitReady());
            }
            startChildren(both.getFirst(), both.getLast());
            // This spans many TLS records, and is larger than the connection's buffers.
            String large = "x".repeat(300_000);
            for (String id : IDS) {
                assertThat(both).extracting((member) -> ask(member, id, "CALL-MARKER" + large))
                    .containsOnly("REPLY-MARKER" + large);
            }
            String recorded = toA.recorded() + toB.recorded();
            assertThat(recorded.length()).isGreaterThan(2 * large.length());
            assertThat(MARKERS.stream().filter(recorded::contains)).isEqualTo(tls ? List.of() : MARKERS);
            assertThat(recorded.contains("+secret:")).as("the digest of the secret is visible").isEqualTo(!tls);
            this.members.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void resetConnectionsDoNotEvictALiveMember(boolean tls) throws IOException {
        String[] properties = tls ? this.ca.issue("member").writeTo(this.files.resolve("m")) : new String[0];
        List<Starting> both = List.of(this.members.start(properties), this.members.start(properties));
        TlsMembers.awaitCluster(both.getFirst(), both.getLast());
        List<Node> nodes = both.stream()
            .map((member) -> Accessors.getNode(member.bean(HazelcastInstance.class)))
            .toList();
        await().until(() -> HazelcastBackups.areComplete(nodes.getFirst().hazelcastInstance));
        int version = nodes.getFirst().getClusterService().getMemberListVersion();
        for (int i = 0; i < 6; i++) {
            for (ServerConnection connection : List.copyOf(nodes.get(i % 2).getServer().getConnections())) {
                reset((TcpServerConnection) connection);
            }
            await().until(() -> isConnected(nodes.getFirst(), nodes.getLast())
                    && isConnected(nodes.getLast(), nodes.getFirst()));
        }
        assertThat(nodes)
            .allSatisfy((node) -> assertThat(node.getClusterService().getMemberListVersion()).isEqualTo(version));
        // A crash of the oldest member is still detected and repaired.
        nodes.getFirst().hazelcastInstance.getLifecycleService().terminate();
        await().until(() -> both.getLast().hub().members().size() == 1
                && HazelcastBackups.areComplete(nodes.getLast().hazelcastInstance));
    }

    private static void reset(TcpServerConnection connection) {
        try {
            connection.getChannel().socket().setSoLinger(true, 0);
            connection.close(null, new SocketException("Connection reset"));
        }
        catch (SocketException ex) {
            // The other member has already closed this connection.
        }
    }

    private static boolean isConnected(Node from, Node to) {
        return from.getServer().getConnectionManager(EndpointQualifier.MEMBER).get(to.getThisAddress()) != null;
    }

    @Test
    void unauthenticatedPeersAreRejectedWhileTheClusterWorks(CapturedOutput output) throws Exception {
        String[] more = { "processhub.cluster.ssl.allowed-names=member,*.members.example",
                "processhub.partition-tolerance.strategy=static-quorum",
                "processhub.partition-tolerance.static-quorum.quorum-size=2", "processhub.lease-duration=2s" };
        Identity member = this.ca.issue("member");
        Starting a = this.members.start(member.writeTo(this.files.resolve("a"), more));
        Starting b = this.members.start(
                this.ca.issue("other", "subjectAltName=DNS:b.members.example").writeTo(this.files.resolve("b"), more));
        startChildren(a, b);
        int logged = output.length();
        long begin = System.nanoTime();
        try (Load load = new Load(a, b); Socket silent = connect(); Socket stalled = connect()) {
            stalled.getOutputStream().write(new byte[] { 22, 3, 3, 1, 0, 1 });
            SSLContext anonymous = SSLContext.getInstance("TLS");
            anonymous.init(null, member.bundle().getManagers().getTrustManagers(), null);
            assertRejected(anonymous, "TLSv1.3");
            assertRejected(context(new TestCa(this.files, "second-ca").issue("member").trusting(this.ca)), "TLSv1.3");
            // This CA has the name of the trusted one, but another key.
            assertRejected(context(new TestCa(this.files, "first-ca").issue("member").trusting(this.ca)), "TLSv1.3");
            assertRejected(context(this.ca.issueExpired("member")), "TLSv1.3");
            assertRejected(context(this.ca.issue("another-application")), "TLSv1.3");
            assertRejected(context(member), "TLSv1.2");
            assertThat(sendPlain("HZC")).startsWith("TLS");
            assertThat(sendPlain("GET /health HTTP/1.1\r\n\r\n")).isEmpty();
            assertAccepted(member);
            assertThat(List.of(silent, stalled)).allMatch(TlsClusterTest::isClosedByMember);
            assertIdleConnectionsAreLimited(member);
            load.finish();
        }
        assertThat(a.childStarts() + b.childStarts()).isEqualTo(IDS.size());
        assertThat(output.getAll().substring(logged).lines().filter((line) -> line.contains("i.p.i.h.t")))
            .as("at most one warning in 10 s")
            .hasSizeBetween(1, 1 + (int) Duration.ofNanos(System.nanoTime() - begin).toSeconds() / 10)
            .allMatch((line) -> line.contains("Closed a connection from 127.0.0.1 because the TLS handshake failed"));
        assertThat(output.getAll()).doesNotContain(member.key().lines().toList().get(1));
    }

    private void assertIdleConnectionsAreLimited(Identity member) throws IOException {
        List<Socket> idle = new ArrayList<>();
        try {
            while (idle.size() < 2 * Handshakes.MAX_PENDING) {
                idle.add(connect());
            }
            assertAccepted(member);
            for (Socket socket : idle) {
                socket.setSoTimeout(1);
            }
            await("closed before the timeout").atMost(Handshakes.TIMEOUT.dividedBy(2))
                .until(() -> idle.stream().filter(TlsClusterTest::isClosedByMember).count() >= Handshakes.MAX_PENDING);
        }
        finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void replacingCertificatesAndTheCaUnderLoadRestartsNoChildAndFailsNoCall(CapturedOutput output) throws Exception {
        Path shared = this.files.resolve("shared");
        Identity first = this.ca.issue("first");
        String[] properties = first.writeTo(shared);
        Starting a = this.members.start(properties);
        Starting b = this.members.start(properties);
        startChildren(a, b);
        assertThat(daysLeft(a)).isBetween(9.9, 10.0);
        TestCa next = new TestCa(this.files, "second-ca");
        Instant expiry = Instant.now().plus(Duration.ofDays(20));
        Identity second = next.issue("second", Instant.now().minusSeconds(60), expiry);
        try (Load load = new Load(a, b)) {
            Files.writeString(shared.resolve("tls.key"), second.key());
            awaitFromBoth(output, "Ignoring an update of the SSL bundle 'cluster': the private key does not belong");
            assertAccepted(first);
            first.trusting(this.ca, next).writeTo(shared);
            awaitFromBoth(output, "use the certificate 'CN=first'");
            assertAccepted(second.trusting(this.ca));
            second.trusting(this.ca, next).writeTo(shared);
            awaitFromBoth(output, "use the certificate 'CN=second'");
            second.writeTo(shared);
            await().untilAsserted(() -> assertRejected(context(first.trusting(next)), "TLSv1.3"));
            assertAccepted(second);
            load.finish();
        }
        assertThat(a.childStarts() + b.childStarts()).isEqualTo(IDS.size());
        assertThat(daysLeft(a)).isBetween(19.9, 20.0);
        assertThat(a.health().getDetails()).containsEntry("certificateExpiresAt",
                Instant.ofEpochSecond(expiry.getEpochSecond()).toString());
        TlsMembers.awaitCluster(a, b, this.members.start(properties));
    }

    private static double daysLeft(Starting member) {
        return member.bean(MeterRegistry.class)
            .get("processhub.tls.certificate.expiry")
            .timeGauge()
            .value(TimeUnit.DAYS);
    }

    private static void awaitFromBoth(CapturedOutput output, String message) {
        await().until(() -> output.getAll().lines().filter((line) -> line.contains(message)).count() >= 2);
    }

    private static void startChildren(Starting a, Starting b) {
        TlsMembers.awaitCluster(a, b);
        await().until(() -> Stream.of(a, b)
            .allMatch((member) -> member.hub().quorum().held()
                    && member.hub().members().stream().allMatch((other) -> other.isUp())));
        Children.start(a.hub(),
                IDS.stream().map((id) -> ChildSpec.of(id, "notes", new Notes.Args("ARGS-MARKER"))).toList());
        await().until(() -> a.childStarts() + b.childStarts() == IDS.size());
    }

    private static String ask(Starting member, String id, String message) {
        return member.hub().ask(id, message, String.class, TestApplications.LONG).join();
    }

    private static SSLContext context(Identity identity) {
        return identity.bundle().createSslContext();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), this.members.cluster.port());
        socket.setSoTimeout((int) TestApplications.LONG.toMillis());
        return socket;
    }

    private String sendPlain(String text) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
        catch (SocketException reset) {
            return "";
        }
    }

    private static boolean isClosedByMember(Socket socket) {
        try {
            return socket.getInputStream().read() < 0;
        }
        catch (IOException ex) {
            return ex instanceof SocketException;
        }
    }

    private void assertRejected(SSLContext context, String protocol) {
        assertThatIOException().isThrownBy(() -> exchangeHeaders(context, protocol))
            .withMessageContaining("Received fatal alert");
    }

    private void assertAccepted(Identity identity) throws IOException {
        assertThat(exchangeHeaders(context(identity), "TLSv1.3")).isEqualTo(ProtocolHeaders.member());
    }

    private byte[] exchangeHeaders(SSLContext context, String protocol) throws IOException {
        try (Socket plain = connect()) {
            SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, "member", 0, false);
            socket.setEnabledProtocols(new String[] { protocol });
            socket.startHandshake();
            // A second call requests new keys, as the JDK does after 128 GiB.
            socket.startHandshake();
            socket.getOutputStream().write(ProtocolHeaders.member());
            return socket.getInputStream().readNBytes(3);
        }
    }

    /** Calls all children from both members, and stops at the first failure. */
    private static final class Load implements AutoCloseable {

        private final AtomicBoolean running = new AtomicBoolean(true);

        private final AtomicInteger rounds = new AtomicInteger();

        private final CompletableFuture<Void> done;

        Load(Starting a, Starting b) {
            this.done = CompletableFuture.runAsync(() -> {
                while (this.running.get()) {
                    IDS.forEach((id) -> assertThat(ask(a, id, "a") + ask(b, id, "b")).contains("MARKERa", "MARKERb"));
                    this.rounds.incrementAndGet();
                    // Leave CPU time for the tests that run at the same time.
                    LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
                }
            }, Thread::startVirtualThread);
        }

        /** Require another round of calls, and that no call has failed. */
        void finish() {
            int before = this.rounds.get();
            await().until(() -> this.rounds.get() > before + 1 || this.done.isDone());
            close();
            this.done.join();
        }

        @Override
        public void close() {
            this.running.set(false);
        }

    }

}
