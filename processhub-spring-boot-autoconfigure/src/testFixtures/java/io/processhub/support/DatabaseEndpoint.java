package io.processhub.support;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/** The address of a managed database, which another server can take over. */
public final class DatabaseEndpoint implements AutoCloseable {

    private final ServerSocket server;

    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    private final String url;

    private final AtomicInteger connections = new AtomicInteger();

    private final AtomicLong responseBytes = new AtomicLong();

    private final AtomicLong requests = new AtomicLong();

    private volatile Host host;

    private volatile @Nullable Host alternate;

    private volatile Duration latency = Duration.ZERO;

    private volatile @Nullable String pauseAt;

    private volatile CompletableFuture<?> resumed = CompletableFuture.allOf();

    private record Host(int port, AtomicBoolean vanished) {

        Host(String url) {
            this(URI.create(url.substring("jdbc:".length())).getPort(), new AtomicBoolean());
        }

    }

    /** Reads ahead, and releases each packet when its delay has passed. */
    private static final class LateStream extends InputStream {

        private final BlockingQueue<Packet> packets = new LinkedBlockingQueue<>(256);

        private ByteBuffer current = ByteBuffer.allocate(0);

        private record Packet(ByteBuffer bytes, long due) {
        }

        LateStream(InputStream source, Supplier<Duration> latency) {
            start(() -> {
                byte[] buffer = new byte[1 << 16];
                try {
                    for (int count = source.read(buffer); count > 0; count = source.read(buffer)) {
                        this.packets.put(new Packet(ByteBuffer.wrap(Arrays.copyOf(buffer, count)),
                                System.nanoTime() + latency.get().toNanos()));
                    }
                }
                finally {
                    this.packets.put(new Packet(ByteBuffer.allocate(0), System.nanoTime()));
                }
                return true;
            });
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return (read(one, 0, 1) < 0) ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            try {
                if (!this.current.hasRemaining()) {
                    Packet packet = this.packets.take();
                    TimeUnit.NANOSECONDS.sleep(packet.due() - System.nanoTime());
                    this.current = packet.bytes();
                }
            }
            catch (InterruptedException ex) {
                throw new IOException(ex);
            }
            int count = Math.min(length, this.current.remaining());
            this.current.get(buffer, offset, count);
            return (count > 0) ? count : -1;
        }

    }

    public DatabaseEndpoint(String databaseUrl) throws IOException {
        this(databaseUrl, "127.0.0.1", 0);
    }

    /** Listen on another loopback address, so that several endpoints can share a port. */
    public DatabaseEndpoint(String databaseUrl, String address, int port) throws IOException {
        this.server = new ServerSocket(port, 200, InetAddress.getByName(address));
        this.host = new Host(databaseUrl);
        this.url = databaseUrl.replace(":" + this.host.port(), ":" + this.server.getLocalPort())
            .replace("127.0.0.1", address)
            .replace("&connectTimeout=2", "");
        start(() -> {
            while (true) {
                Socket client = this.server.accept();
                this.sockets.add(client);
                start(() -> relay(client));
            }
        });
    }

    private static void start(Callable<Boolean> task) {
        Thread.ofPlatform().daemon().start(new FutureTask<>(task));
    }

    private boolean relay(Socket client) throws IOException, InterruptedException {
        // A real client repeats its connection request until a server responds.
        while (this.host.vanished().get() && !this.server.isClosed()) {
            Thread.sleep(100);
        }
        Host other = this.alternate;
        Host target = (this.connections.incrementAndGet() % 2 == 0 && other != null) ? other : this.host;
        try (Socket database = new Socket(InetAddress.getLoopbackAddress(), target.port())) {
            start(() -> forward(client.getInputStream(), database, target));
            return forward(new LateStream(database.getInputStream(), () -> this.latency), client, target);
        }
        finally {
            if (!target.vanished().get()) {
                client.close();
            }
        }
    }

    private boolean forward(InputStream from, Socket to, Host target) throws IOException {
        to.setTcpNoDelay(true);
        byte[] buffer = new byte[1 << 16];
        int count;
        while ((count = from.read(buffer)) > 0 && !target.vanished().get()) {
            String trigger = this.pauseAt;
            if (trigger != null && new String(buffer, 0, count, StandardCharsets.ISO_8859_1).contains(trigger)) {
                this.pauseAt = null;
                this.resumed = new CompletableFuture<>();
            }
            this.resumed.join();
            this.responseBytes.addAndGet((from instanceof LateStream) ? count : 0);
            this.requests.addAndGet((from instanceof LateStream) ? 0 : 1);
            to.getOutputStream().write(buffer, 0, count);
        }
        if (!target.vanished().get()) {
            to.close();
        }
        return true;
    }

    /** Deliver every response this much later, without limiting the throughput. */
    public void delayResponses(Duration delay) {
        this.latency = delay;
    }

    /** Return how many connections have been opened. */
    public int connections() {
        return this.connections.get();
    }

    /** Return about how many round trips the clients have begun. */
    public long requests() {
        return this.requests.get();
    }

    /** Return how many bytes the database has sent. */
    public long responseBytes() {
        return this.responseBytes.get();
    }

    /** Return the URL, which sets no timeout. */
    public String url() {
        return this.url;
    }

    /** Leave the clients' connections open, but never respond on them again. */
    public void vanish() {
        this.host.vanished().set(true);
    }

    /**
     * Delay all traffic until {@link #resume}, beginning with a packet that contains the
     * text.
     */
    public void pauseAt(String text) {
        this.pauseAt = text;
    }

    public boolean isPaused() {
        return !this.resumed.isDone();
    }

    public void resume() {
        this.resumed.complete(null);
    }

    /** Send every second new connection to another server, as a load balancer does. */
    public void alternateWith(String databaseUrl) {
        this.alternate = new Host(databaseUrl);
    }

    public void switchTo(String databaseUrl) {
        this.host = new Host(databaseUrl);
    }

    @Override
    public void close() throws IOException {
        resume();
        this.server.close();
        for (Socket socket : this.sockets) {
            socket.close();
        }
    }

}
