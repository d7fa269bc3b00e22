package io.processhub.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;

/** The address of a managed database, which another server can take over. */
public final class DatabaseEndpoint implements AutoCloseable {

    private final ServerSocket server = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());

    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    private final String url;

    private volatile Host host;

    private record Host(int port, AtomicBoolean vanished) {

        Host(String url) {
            this(URI.create(url.substring("jdbc:".length())).getPort(), new AtomicBoolean());
        }

    }

    public DatabaseEndpoint(String databaseUrl) throws IOException {
        this.host = new Host(databaseUrl);
        this.url = databaseUrl.replace(":" + this.host.port(), ":" + this.server.getLocalPort())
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
        Host target = this.host;
        try (Socket database = new Socket(InetAddress.getLoopbackAddress(), target.port())) {
            start(() -> forward(client, database, target));
            return forward(database, client, target);
        }
        finally {
            if (!target.vanished().get()) {
                client.close();
            }
        }
    }

    private static boolean forward(Socket from, Socket to, Host target) throws IOException {
        to.setTcpNoDelay(true);
        byte[] buffer = new byte[1 << 16];
        int count;
        while ((count = from.getInputStream().read(buffer)) > 0 && !target.vanished().get()) {
            to.getOutputStream().write(buffer, 0, count);
        }
        if (!target.vanished().get()) {
            to.close();
        }
        return true;
    }

    /** Return the URL, which sets no timeout. */
    public String url() {
        return this.url;
    }

    /** Leave the clients' connections open, but never respond on them again. */
    public void vanish() {
        this.host.vanished().set(true);
    }

    public void switchTo(String databaseUrl) {
        this.host = new Host(databaseUrl);
    }

    @Override
    public void close() throws IOException {
        this.server.close();
        for (Socket socket : this.sockets) {
            socket.close();
        }
    }

}
