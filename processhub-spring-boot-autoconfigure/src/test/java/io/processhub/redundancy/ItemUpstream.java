package io.processhub.redundancy;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Streams numbered items to each client, beginning after the cursor that the client
 * sends. Records overlapping connections and cursors that skip an item.
 */
final class ItemUpstream implements AutoCloseable {

    final List<String> violations = new CopyOnWriteArrayList<>();

    final AtomicInteger accepted = new AtomicInteger();

    private final Map<String, Long> acceptedPerMember = new TreeMap<>();

    private final Map<String, Long> sent = new HashMap<>();

    private final Map<String, Connection> connections = new HashMap<>();

    private final ServerSocketChannel server = ServerSocketChannel.open()
        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1000);

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);

    private boolean sending = true;

    private record Connection(String member, SocketChannel channel) {

        /** Write the bytes, and return false if the client has closed the connection. */
        boolean send(ByteBuffer bytes) {
            try {
                return this.channel.read(ByteBuffer.allocate(1)) >= 0 && this.channel.write(bytes) >= 0;
            }
            catch (IOException ex) {
                return false;
            }
        }

        boolean isOpen() {
            return send(ByteBuffer.allocate(0));
        }

        void close() {
            try {
                this.channel.close();
            }
            catch (IOException ex) {
                throw new UncheckedIOException(ex);
            }
        }

    }

    ItemUpstream(Duration interval) throws IOException {
        this.threads.execute(this::acceptAll);
        var _ = this.threads.scheduleWithFixedDelay(this::sendItems, 0, interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    int port() {
        return this.server.socket().getLocalPort();
    }

    /** Return the number of open connections of each member that has any. */
    synchronized Map<String, Long> connectionsPerMember() {
        return this.connections.values()
            .stream()
            .filter(Connection::isOpen)
            .collect(Collectors.groupingBy(Connection::member, TreeMap::new, Collectors.counting()));
    }

    synchronized Map<String, Long> acceptedPerMember() {
        return new TreeMap<>(this.acceptedPerMember);
    }

    /** Return the number of the last item that was sent to each client. */
    synchronized Map<String, Long> sent() {
        return Map.copyOf(this.sent);
    }

    synchronized void stopSending() {
        this.sending = false;
    }

    private void acceptAll() {
        while (this.server.isOpen()) {
            try {
                SocketChannel channel = this.server.accept();
                String[] request = new DataInputStream(Channels.newInputStream(channel)).readUTF().split(" ", -1);
                channel.configureBlocking(false);
                accept(request[0], new Connection(request[1], channel), Long.parseLong(request[2]));
            }
            catch (IOException ex) {
                // The client was killed while it connected, or the server is closed.
            }
        }
    }

    private synchronized void accept(String client, Connection connection, long cursor) {
        this.accepted.incrementAndGet();
        this.acceptedPerMember.merge(connection.member(), 1L, Long::sum);
        Connection former = this.connections.put(client, connection);
        if (former != null) {
            if (former.isOpen()) {
                this.violations.add(client + " is connected from " + former.member() + " and " + connection.member());
            }
            former.close();
        }
        long last = this.sent.getOrDefault(client, 0L);
        if (cursor > last) {
            this.violations.add(client + " has received item " + last + ", but continues after " + cursor);
        }
        this.sent.put(client, cursor);
    }

    private synchronized void sendItems() {
        this.connections.forEach((client, connection) -> {
            long next = this.sent.getOrDefault(client, 0L) + 1;
            if (this.sending && connection.send(ByteBuffer.allocate(Long.BYTES).putLong(0, next))) {
                this.sent.put(client, next);
            }
        });
    }

    @Override
    public synchronized void close() throws IOException {
        this.server.close();
        this.threads.shutdownNow();
        this.connections.values().forEach(Connection::close);
    }

}
