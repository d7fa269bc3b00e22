package io.processhub.internal.storage.jdbc;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Forwards connections to a test's database and counts their round trips. When it stops
 * forwarding, the database sees what it sees of a frozen member: an open connection that
 * stays silent.
 */
final class FreezingRelay implements AutoCloseable {

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    private final AtomicInteger trips = new AtomicInteger();

    private final String url;

    private volatile int allowed = Integer.MAX_VALUE;

    FreezingRelay(String databaseUrl) throws IOException {
        int port = Integer.parseInt(databaseUrl.replaceAll(".*127.0.0.1:(\\d+).*", "$1"));
        this.url = databaseUrl.replace(":" + port, ":" + this.server.getLocalPort());
        start(() -> {
            while (true) {
                Socket client = this.server.accept();
                Socket database = new Socket(InetAddress.getLoopbackAddress(), port);
                Collections.addAll(this.sockets, client, database);
                AtomicBoolean responded = new AtomicBoolean(true);
                start(() -> forward(database, client, () -> responded.set(true)));
                start(() -> forward(client, database, () -> this.trips.addAndGet(responded.getAndSet(false) ? 1 : 0)));
            }
        });
    }

    /** Run a task until closing a socket ends it. */
    private static void start(Callable<Boolean> task) {
        Thread.startVirtualThread(new FutureTask<>(task));
    }

    private boolean forward(Socket from, Socket to, Runnable received) throws IOException {
        to.setTcpNoDelay(true);
        byte[] buffer = new byte[1 << 16];
        for (int count = from.getInputStream().read(buffer); count > 0; count = from.getInputStream().read(buffer)) {
            received.run();
            if (!isFrozen()) {
                to.getOutputStream().write(buffer, 0, count);
            }
        }
        return true;
    }

    String url() {
        return this.url;
    }

    int trips() {
        return this.trips.get();
    }

    void freezeAfter(int moreTrips) {
        this.allowed = trips() + moreTrips;
    }

    boolean isFrozen() {
        return trips() > this.allowed;
    }

    @Override
    public void close() throws IOException {
        this.server.close();
        for (Socket socket : this.sockets) {
            socket.close();
        }
    }

}
