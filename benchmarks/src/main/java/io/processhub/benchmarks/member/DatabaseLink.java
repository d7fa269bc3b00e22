package io.processhub.benchmarks.member;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

import javax.net.SocketFactory;

/**
 * Creates the sockets of a JDBC driver, in order to count and delay its round trips. A
 * TCP proxy would spend CPU time on each round trip, which on a small machine penalizes
 * the system that makes more of them.
 */
public final class DatabaseLink extends SocketFactory {

    /** The JDBC URL parameter that selects this factory. */
    public static final String PARAMETER = "&socketFactory=" + DatabaseLink.class.getName();

    private static final AtomicLong ROUND_TRIPS = new AtomicLong();

    private static volatile Duration delay = Duration.ZERO;

    public static long roundTrips() {
        return ROUND_TRIPS.get();
    }

    /** Delay every round trip of this JVM, including those on open connections. */
    static Duration delayBy(Duration duration) {
        delay = duration;
        return duration;
    }

    @Override
    public Socket createSocket() {
        return new ObservedSocket();
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return createSocket(InetAddress.getByName(host), port);
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return createSocket(host, port, InetAddress.getLoopbackAddress(), 0);
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
        return createSocket(InetAddress.getByName(host), port, local, localPort);
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
        Socket socket = createSocket();
        socket.bind(new InetSocketAddress(local, localPort));
        socket.connect(new InetSocketAddress(host, port));
        return socket;
    }

    /**
     * A round trip begins with the first write after a read. The driver buffers both
     * streams, so it transfers only arrays.
     */
    private static final class ObservedSocket extends Socket {

        private volatile boolean writing;

        @Override
        public InputStream getInputStream() throws IOException {
            return new FilterInputStream(super.getInputStream()) {
                @Override
                public int read(byte[] bytes, int offset, int length) throws IOException {
                    ObservedSocket.this.writing = false;
                    return this.in.read(bytes, offset, length);
                }
            };
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    beforeWrite();
                    this.out.write(bytes, offset, length);
                }
            };
        }

        private void beforeWrite() {
            if (!this.writing) {
                this.writing = true;
                ROUND_TRIPS.incrementAndGet();
                long end = System.nanoTime() + delay.toNanos();
                for (long left = delay.toNanos(); left > 0; left = end - System.nanoTime()) {
                    LockSupport.parkNanos(left);
                }
            }
        }

    }

}
