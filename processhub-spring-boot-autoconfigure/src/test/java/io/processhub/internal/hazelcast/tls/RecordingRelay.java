package io.processhub.internal.hazelcast.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

import io.processhub.support.FixedPlacement;

/** Forwards TCP connections from one local port to another, and records their bytes. */
final class RecordingRelay implements AutoCloseable {

    private final ServerSocket server;

    private final int target;

    private final List<ByteArrayOutputStream> streams = new CopyOnWriteArrayList<>();

    RecordingRelay(int port, int target) throws IOException {
        this.server = FixedPlacement.listen(port);
        this.target = target;
        Thread.startVirtualThread(this::accept);
    }

    private void accept() {
        try {
            while (!this.server.isClosed()) {
                Socket caller = this.server.accept();
                Thread.startVirtualThread(() -> forward(caller));
            }
        }
        catch (IOException ex) {
            // The test has closed the relay.
        }
    }

    private void forward(Socket caller) {
        try (caller; Socket callee = new Socket(InetAddress.getLoopbackAddress(), this.target)) {
            Thread.startVirtualThread(() -> copy(callee, caller));
            copy(caller, callee);
        }
        catch (IOException ex) {
            // The target is not listening yet.
        }
    }

    private void copy(Socket from, Socket to) {
        ByteArrayOutputStream recorded = new ByteArrayOutputStream();
        this.streams.add(recorded);
        // The odd size splits TLS records.
        byte[] buffer = new byte[1021];
        try (from; to) {
            to.setTcpNoDelay(true);
            for (int count; (count = from.getInputStream().read(buffer)) >= 0;) {
                recorded.write(buffer, 0, count);
                to.getOutputStream().write(buffer, 0, count);
            }
        }
        catch (IOException ex) {
            // One side has closed the connection.
        }
    }

    /** Return the bytes of all connections in both directions, one character each. */
    String recorded() {
        return this.streams.stream()
            .map((stream) -> stream.toString(StandardCharsets.ISO_8859_1))
            .collect(Collectors.joining());
    }

    @Override
    public void close() throws IOException {
        this.server.close();
    }

}
