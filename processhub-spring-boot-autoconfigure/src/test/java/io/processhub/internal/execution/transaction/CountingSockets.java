package io.processhub.internal.execution.transaction;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;

import javax.net.SocketFactory;

/**
 * Counts each thread's requests to PostgreSQL. The driver uses only the first factory
 * method.
 */
public final class CountingSockets extends SocketFactory {

    /** The parameters to append to a JDBC URL. */
    static final String PARAMETERS = "&prepareThreshold=0&socketFactory=" + CountingSockets.class.getName();

    private static final ThreadLocal<Integer> requests = ThreadLocal.withInitial(() -> 0);

    static int requests() {
        return requests.get();
    }

    @Override
    public Socket createSocket() {
        return new Socket() {
            @Override
            public OutputStream getOutputStream() throws IOException {
                return new FilterOutputStream(super.getOutputStream()) {
                    @Override
                    public void write(byte[] bytes, int offset, int length) throws IOException {
                        requests.set(requests.get() + 1);
                        this.out.write(bytes, offset, length);
                    }
                };
            }
        };
    }

    @Override
    public Socket createSocket(String host, int port) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
        throw new UnsupportedOperationException();
    }

}
