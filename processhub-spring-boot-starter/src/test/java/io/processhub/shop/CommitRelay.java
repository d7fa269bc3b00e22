package io.processhub.shop;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * Forwards connections to the test's database, and closes one during the COMMIT that
 * {@link Breakpoints} has announced.
 */
final class CommitRelay implements AutoCloseable {

    private final ServerSocket server = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());

    private final AtomicInteger broken = new AtomicInteger();

    private final AtomicInteger commits = new AtomicInteger();

    private final String url;

    private volatile boolean lossy;

    CommitRelay(String databaseUrl) throws IOException {
        int port = URI.create(databaseUrl.substring("jdbc:".length())).getPort();
        this.url = databaseUrl.replace(":" + port, ":" + this.server.getLocalPort());
        start(() -> {
            while (true) {
                Socket client = this.server.accept();
                start(() -> relay(client, port));
            }
        });
    }

    /** Run a task until closing a socket ends it. */
    private static void start(Callable<Boolean> task) {
        Thread.ofPlatform().daemon().start(new FutureTask<>(task));
    }

    private boolean relay(Socket client, int port) throws IOException {
        try (client; Socket database = new Socket(InetAddress.getLoopbackAddress(), port)) {
            AtomicReference<String> last = new AtomicReference<>("");
            AtomicBoolean dropResponse = new AtomicBoolean();
            start(() -> forward(database, client, (response) -> dropResponse.get() || isChosenCommit(response)));
            return forward(client, database, (request) -> {
                String previous = last.getAndSet(request);
                dropResponse
                    .set(previous.contains(Breakpoints.Kind.LOST_ACKNOWLEDGMENT.name()) || isChosenCommit(request));
                return previous.contains(Breakpoints.Kind.LOST_COMMIT.name());
            });
        }
    }

    private boolean forward(Socket from, Socket to, Predicate<String> drop) throws IOException {
        try (from; to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[1 << 16];
            for (int count = from.getInputStream().read(buffer); count > 0; count = from.getInputStream()
                .read(buffer)) {
                if (drop.test(new String(buffer, 0, count, StandardCharsets.ISO_8859_1))) {
                    this.broken.incrementAndGet();
                    return false;
                }
                to.getOutputStream().write(buffer, 0, count);
            }
            return true;
        }
    }

    /**
     * PostgreSQL names the command in its response, and MySQL's driver in its request.
     */
    private boolean isChosenCommit(String packet) {
        return this.lossy && packet.contains("COMMIT") && !packet.contains("COMMITTED")
                && this.commits.incrementAndGet() % 7 == 0;
    }

    /**
     * Lose the acknowledgment of every seventh COMMIT, also on the hub's own connections.
     */
    void setLossy(boolean lossy) {
        this.lossy = lossy;
    }

    String url() {
        return this.url;
    }

    int brokenCommits() {
        return this.broken.get();
    }

    @Override
    public void close() throws IOException {
        this.server.close();
    }

}
