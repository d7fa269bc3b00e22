package io.processhub.internal.hazelcast.tls;

import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.locks.Lock;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

import io.processhub.internal.support.time.Time;

/**
 * One TLS handshake on a non-blocking socket. It blocks the calling thread, and ends when
 * that thread is interrupted or the timeout expires.
 */
final class Handshake implements AutoCloseable {

    /** Holds the largest TLS record. */
    private static final int BUFFER = 20 * 1024;

    /** How long a rejected peer has to read the reason. */
    private static final Duration LINGER = Duration.ofSeconds(1);

    private final SocketChannel socket;

    private final Selector selector;

    private final ByteBuffer in = ByteBuffer.allocate(BUFFER);

    private final ByteBuffer out = ByteBuffer.allocate(BUFFER);

    private long deadline;

    Handshake(SocketChannel socket, Duration timeout) throws IOException {
        this.socket = socket;
        this.selector = Selector.open();
        this.deadline = Time.after(timeout);
    }

    /** Wait for the first bytes from the peer, and return them without consuming them. */
    byte[] peek(int count) throws IOException {
        while (this.in.position() < count) {
            read();
        }
        return Arrays.copyOf(this.in.array(), count);
    }

    /**
     * Perform the handshake.
     * @param computing held while the engine computes
     * @return the bytes that arrived after the handshake, ready to be read
     */
    ByteBuffer run(SSLEngine engine, Lock computing) throws IOException {
        engine.beginHandshake();
        while (true) {
            boolean done;
            computing.lock();
            try {
                requireTimeLeft();
                done = advance(engine, this.in, this.out);
            }
            finally {
                computing.unlock();
            }
            flush();
            if (done) {
                return this.in.flip();
            }
            if (engine.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.NEED_UNWRAP) {
                read();
            }
        }
    }

    /**
     * Advance a handshake until it needs more input or more room for output. Both buffers
     * are in write mode.
     * @return whether the handshake is complete
     */
    static boolean advance(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        ByteBuffer none = ByteBuffer.allocate(0);
        while (true) {
            SSLEngineResult result;
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> {
                    engine.getDelegatedTask().run();
                    continue;
                }
                case NEED_WRAP -> result = engine.wrap(none, out);
                case NEED_UNWRAP -> {
                    result = engine.unwrap(in.flip(), none);
                    in.compact();
                }
                default -> {
                    return true;
                }
            }
            if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
                throw new SSLException("the other side closed the connection during the handshake");
            }
            if (result.getStatus() != SSLEngineResult.Status.OK) {
                return false;
            }
        }
    }

    /** Send the alert that tells the peer why the handshake failed. */
    void sendAlert(SSLEngine engine) throws IOException {
        do {
            flush();
        }
        while (engine.wrap(ByteBuffer.allocate(0), this.out).bytesProduced() > 0);
        linger();
    }

    /** Respond to a peer that does not use TLS. */
    void sendNotice(byte[] notice) throws IOException {
        this.out.put(notice);
        flush();
        linger();
    }

    /**
     * Wait until the peer closes the connection. Closing it first, with unread input,
     * would reset it and might discard the response.
     */
    private void linger() throws IOException {
        this.deadline = Time.after(LINGER);
        this.socket.shutdownOutput();
        while (this.socket.read(this.in.clear()) >= 0) {
            await(SelectionKey.OP_READ);
        }
    }

    private void read() throws IOException {
        if (!this.in.hasRemaining()) {
            throw new SSLException("a handshake record is too large");
        }
        await(SelectionKey.OP_READ);
        if (this.socket.read(this.in) < 0) {
            throw new EOFException("The other side closed the connection during the TLS handshake");
        }
    }

    private void flush() throws IOException {
        this.out.flip();
        while (this.out.hasRemaining()) {
            if (this.socket.write(this.out) == 0) {
                await(SelectionKey.OP_WRITE);
            }
        }
        this.out.clear();
    }

    private void await(int operation) throws IOException {
        try {
            this.socket.register(this.selector, operation);
        }
        catch (CancelledKeyException ex) {
            throw new IOException("The connection was closed during the TLS handshake", ex);
        }
        this.selector.select(requireTimeLeft());
        this.selector.selectedKeys().clear();
    }

    /** Return the remaining time in milliseconds, which is at least 1. */
    private long requireTimeLeft() throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("The TLS handshake was cancelled");
        }
        long millis = Duration.ofNanos(this.deadline - Time.nanos()).toMillis();
        if (millis <= 0) {
            throw new SocketTimeoutException("The TLS handshake timed out");
        }
        return millis;
    }

    @Override
    public void close() throws IOException {
        this.selector.close();
    }

}
