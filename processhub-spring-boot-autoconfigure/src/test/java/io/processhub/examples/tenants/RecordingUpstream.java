package io.processhub.examples.tenants;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Implements the protocol of the tutorial's server, and records overlapping connections
 * and cursors that would skip or repeat an event.
 */
final class RecordingUpstream implements AutoCloseable {

    final List<String> violations = new CopyOnWriteArrayList<>();

    /** The last event that was sent to each tenant. */
    final Map<String, Long> sent = new ConcurrentHashMap<>();

    final AtomicInteger accepted = new AtomicInteger();

    final AtomicInteger refused = new AtomicInteger();

    private final Map<String, Connection> connections = new HashMap<>();

    private final Set<Connection> silent = new HashSet<>();

    private final ServerSocketChannel server = ServerSocketChannel.open()
        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1000);

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);

    private Predicate<String> refusedMembers = (_) -> false;

    private record Connection(String member, SocketChannel channel) {

        /**
         * Send a text, or close the connection and return false if the client has closed
         * it.
         */
        boolean send(String text) {
            try {
                if (this.channel.read(ByteBuffer.allocate(1)) >= 0) {
                    this.channel.write(StandardCharsets.UTF_8.encode(text));
                    return true;
                }
            }
            catch (IOException ex) {
                // The client has reset the connection.
            }
            close();
            return false;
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

    RecordingUpstream(Duration interval) throws IOException {
        this.threads.execute(this::acceptAll);
        var _ = this.threads.scheduleWithFixedDelay(this::sendEvents, 0, interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    String url() {
        return "http://127.0.0.1:" + this.server.socket().getLocalPort() + "/";
    }

    /** Return the member that is connected for each tenant. */
    synchronized Map<String, String> connected() {
        return this.connections.entrySet()
            .stream()
            .collect(Collectors.toMap(Map.Entry::getKey, (entry) -> entry.getValue().member()));
    }

    /** Close the connections of the given members, and refuse their new ones. */
    synchronized void refuse(Predicate<String> members) {
        this.refusedMembers = members;
        this.connections.values().stream().filter((it) -> members.test(it.member())).forEach(Connection::close);
        this.connections.values().removeIf((it) -> !it.channel().isOpen());
    }

    /** Stop sending on the current connections of these tenants, but keep them open. */
    synchronized void silence(Collection<String> tenants) {
        tenants.forEach((tenant) -> this.silent.add(this.connections.get(tenant)));
    }

    private void acceptAll() {
        while (this.server.isOpen()) {
            try {
                SocketChannel channel = this.server.accept();
                List<String> request = new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8)).lines()
                    .takeWhile((line) -> !line.isEmpty())
                    .toList();
                channel.configureBlocking(false);
                // The first line is "GET /tenant/member HTTP/1.1".
                String[] words = request.getFirst().split("[ /]+", -1);
                respond(words[1], new Connection(words[2], channel), request);
            }
            catch (IOException | RuntimeException ex) {
                this.violations.add("Invalid request: " + ex);
            }
        }
    }

    private synchronized void respond(String tenant, Connection connection, List<String> request) {
        if (this.refusedMembers.test(connection.member()) || !request.contains("Authorization: Bearer secret")) {
            this.refused.incrementAndGet();
            connection.send("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n");
            connection.close();
            return;
        }
        this.accepted.incrementAndGet();
        Connection former = this.connections.put(tenant, connection);
        if (former != null && former.send("")) {
            this.violations.add(tenant + " is connected from " + former.member() + " and " + connection.member());
        }
        if (!request.contains("Last-Event-ID: " + this.sent.getOrDefault(tenant, 0L))) {
            this.violations.add(tenant + " has received " + this.sent.get(tenant) + ", but sends " + request);
        }
        connection.send("HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n");
    }

    private synchronized void sendEvents() {
        Map.copyOf(this.connections).forEach((tenant, connection) -> {
            if (this.silent.contains(connection)) {
                return;
            }
            long next = this.sent.getOrDefault(tenant, 0L) + 1;
            if (connection.send(next + "\n")) {
                this.sent.put(tenant, next);
            }
            else {
                this.connections.remove(tenant);
            }
        });
    }

    @Override
    public void close() throws IOException {
        this.server.close();
        refuse((_) -> true);
        this.threads.shutdownNow();
    }

}
