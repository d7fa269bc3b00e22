package io.processhub.browser;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Forwards TCP connections to one local port at a time. */
final class LoadBalancer implements AutoCloseable {

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));

    private final List<Socket> clients = new ArrayList<>();

    private int target;

    LoadBalancer(int target) throws IOException {
        this.target = target;
        Thread.startVirtualThread(this::accept);
    }

    String url(String path) {
        return "http://127.0.0.1:" + this.server.getLocalPort() + path;
    }

    /** Close all connections, and forward new ones to a port. */
    synchronized void switchTo(int port) throws IOException {
        this.target = port;
        for (Socket client : this.clients) {
            client.close();
        }
    }

    private void accept() {
        while (!this.server.isClosed()) {
            try {
                forward(this.server.accept());
            }
            catch (IOException ex) {
                // The balancer has been closed, or the member is down.
            }
        }
    }

    private synchronized void forward(Socket client) throws IOException {
        this.clients.add(client);
        Socket member = new Socket(this.server.getInetAddress(), this.target);
        Thread.startVirtualThread(() -> copy(client, member));
        Thread.startVirtualThread(() -> copy(member, client));
    }

    private static void copy(Socket from, Socket to) {
        try (from; to) {
            from.getInputStream().transferTo(to.getOutputStream());
        }
        catch (IOException ex) {
            // Either side has closed the connection.
        }
    }

    @Override
    public synchronized void close() throws IOException {
        this.server.close();
        switchTo(this.target);
    }

}
