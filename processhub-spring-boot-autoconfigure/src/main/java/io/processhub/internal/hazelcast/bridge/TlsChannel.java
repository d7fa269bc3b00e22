package io.processhub.internal.hazelcast.bridge;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;

import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.networking.ChannelInitializer;
import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.networking.InboundHandler;
import com.hazelcast.internal.networking.OutboundHandler;
import io.processhub.internal.hazelcast.tls.Handshakes;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;

/**
 * Adds TLS to one Hazelcast connection, with a decoder before Hazelcast's inbound
 * handlers and an encoder after its outbound handlers.
 * <p>
 * The handshake uses the socket directly, on a thread of its own, because Hazelcast's I/O
 * threads also carry the leases and heartbeats of other connections. Until it has
 * succeeded, both handlers are blocked and have empty buffers, so Hazelcast neither reads
 * nor writes a byte.
 */
final class TlsChannel {

    private static final int BUFFER = 64 * 1024;

    private final Channel connection;

    private final Handshakes handshakes;

    /** Guards the engine, which cannot encrypt and decrypt at the same time. */
    private final Lock engineLock = new ReentrantLock();

    private volatile Handshakes.@Nullable Session session;

    private volatile @Nullable Exception failure;

    private TlsChannel(Channel connection, Handshakes handshakes) {
        this.connection = connection;
        this.handshakes = handshakes;
    }

    static void initialize(Channel channel, ChannelInitializer hazelcast, Handshakes handshakes) throws Exception {
        TlsChannel tls = new TlsChannel(channel, handshakes);
        channel.inboundPipeline().addLast(tls.new Decoder());
        hazelcast.initChannel(channel);
        channel.outboundPipeline().addLast(tls.new Encoder());
    }

    private void startHandshake() {
        Thread thread = Threads.virtual("processhub-tls-handshake").newThread(this::handshake);
        this.connection.addCloseListener((_) -> thread.interrupt());
        thread.start();
    }

    private void handshake() {
        try {
            this.session = this.handshakes.perform(this.connection.socket().getChannel(),
                    this.connection.isClientMode());
            this.connection.outboundPipeline().wakeup();
        }
        catch (IOException | RuntimeException ex) {
            this.failure = ex;
        }
        this.connection.inboundPipeline().wakeup();
    }

    private static SSLEngineResult requireOpen(SSLEngine engine, SSLEngineResult result) throws EOFException {
        if (result.getStatus() == Status.CLOSED) {
            throw new EOFException("The TLS session is closed");
        }
        if (result.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
            // After the handshake, only key updates and session tickets arrive. They are
            // cheap, and the peer is authenticated.
            for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                task.run();
            }
        }
        return result;
    }

    private final class Decoder extends InboundHandler<ByteBuffer, ByteBuffer> {

        private boolean started;

        /**
         * Decrypted bytes that the next handler has no room for yet, in read mode. Its
         * buffer is at first only three bytes long.
         */
        private ByteBuffer plain = ByteBuffer.allocate(0);

        Decoder() {
            this.src = ByteBuffer.allocate(0);
        }

        @Override
        public HandlerStatus onRead() throws Exception {
            Handshakes.Session current = TlsChannel.this.session;
            if (current == null) {
                return awaitHandshake();
            }
            if (this.src.capacity() == 0) {
                this.src = ByteBuffer.allocate(BUFFER).put(current.received());
                this.plain = ByteBuffer.allocate(BUFFER).flip();
                // The pipeline picks up a new buffer only when its handlers change.
                this.channel.inboundPipeline().replace(this, this);
            }
            this.src.flip();
            try {
                return decrypt(current.engine());
            }
            finally {
                this.src.compact();
            }
        }

        private HandlerStatus awaitHandshake() throws Exception {
            Exception failed = TlsChannel.this.failure;
            if (failed != null) {
                throw failed;
            }
            if (!this.started) {
                // Start only now, because a pipeline cannot be woken before its first
                // run.
                this.started = true;
                startHandshake();
            }
            return HandlerStatus.BLOCKED;
        }

        private HandlerStatus decrypt(SSLEngine engine) throws IOException {
            while (true) {
                int count = Math.min(this.plain.remaining(), this.dst.remaining());
                this.dst.put(this.plain.slice(this.plain.position(), count));
                this.plain.position(this.plain.position() + count);
                if (this.plain.hasRemaining()) {
                    return HandlerStatus.DIRTY;
                }
                if (!this.src.hasRemaining() || unwrap(engine).bytesConsumed() == 0) {
                    return HandlerStatus.CLEAN;
                }
            }
        }

        private SSLEngineResult unwrap(SSLEngine engine) throws IOException {
            TlsChannel.this.engineLock.lock();
            try {
                SSLEngineResult result = requireOpen(engine, engine.unwrap(this.src, this.plain.clear()));
                if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
                    // A key update needs a response.
                    this.channel.outboundPipeline().wakeup();
                }
                return result;
            }
            finally {
                this.plain.flip();
                TlsChannel.this.engineLock.unlock();
            }
        }

    }

    private final class Encoder extends OutboundHandler<ByteBuffer, ByteBuffer> {

        Encoder() {
            this.dst = ByteBuffer.allocate(0);
        }

        @Override
        public HandlerStatus onWrite() throws IOException {
            Handshakes.Session current = TlsChannel.this.session;
            if (current == null) {
                return HandlerStatus.BLOCKED;
            }
            if (this.dst.capacity() == 0) {
                this.dst = ByteBuffer.allocate(BUFFER).flip();
                this.channel.outboundPipeline().replace(this, this);
            }
            // Hazelcast often writes on the sender's thread. A virtual thread must not
            // wait here: until it got a carrier thread again, the connection would send
            // nothing, not even leases. An I/O thread continues instead.
            if (!Thread.currentThread().isVirtual()) {
                TlsChannel.this.engineLock.lock();
            }
            else if (!TlsChannel.this.engineLock.tryLock()) {
                return HandlerStatus.DIRTY;
            }
            try {
                this.dst.compact();
                return encrypt(current.engine());
            }
            finally {
                this.dst.flip();
                TlsChannel.this.engineLock.unlock();
            }
        }

        private HandlerStatus encrypt(SSLEngine engine) throws IOException {
            while (this.src.hasRemaining() || engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
                if (requireOpen(engine, engine.wrap(this.src, this.dst)).bytesProduced() == 0) {
                    return HandlerStatus.DIRTY;
                }
            }
            return HandlerStatus.CLEAN;
        }

    }

}
