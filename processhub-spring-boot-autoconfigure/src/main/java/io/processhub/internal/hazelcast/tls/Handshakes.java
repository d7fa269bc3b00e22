package io.processhub.internal.hazelcast.tls;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.LogThrottle;
import org.slf4j.Logger;

/**
 * Performs the handshakes of one member, and limits what unauthenticated peers can cost:
 * time, connections, CPU and log output. Thread-safe.
 */
public final class Handshakes {

    static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The maximum number of incoming connections that are not authenticated yet. */
    static final int MAX_PENDING = 128;

    private static final Logger log = EscapingLogger.of(Handshakes.class);

    /** The content type with which every TLS connection begins. */
    private static final byte HANDSHAKE_RECORD = 22;

    private static final int MAX_LOGGED = 1000;

    private final Supplier<TlsContext> contexts;

    private final byte[] notice;

    /** Restricts incoming handshakes to one core, however many peers connect. */
    private final Lock incomingComputation = new ReentrantLock(true);

    /** The incoming handshakes in progress, oldest first. */
    private final List<Pending> pending = new ArrayList<>();

    private final Set<String> logged = new HashSet<>();

    private final LogThrottle logRate = new LogThrottle(log);

    private record Pending(InetAddress host, Thread thread) {
    }

    /**
     * An authenticated connection.
     *
     * @param received the encrypted bytes that arrived after the handshake
     */
    public record Session(SSLEngine engine, ByteBuffer received) {
    }

    /**
     * Create an instance.
     * @param contexts supplies the settings for each new connection
     */
    public Handshakes(Supplier<TlsContext> contexts, String clusterName) {
        this.contexts = contexts;
        this.notice = ProtocolHeaders.tlsRequired(clusterName);
    }

    /**
     * Authenticate a new connection. Blocks the calling thread, which must not be used
     * for anything else, because it is interrupted if too many peers connect.
     * @param client whether this member opened the connection
     * @throws IOException if the connection must be closed
     */
    public Session perform(SocketChannel socket, boolean client) throws IOException {
        Pending peer = new Pending(socket.socket().getInetAddress(), Thread.currentThread());
        if (!client) {
            admit(peer);
        }
        try (Handshake handshake = new Handshake(socket, TIMEOUT)) {
            if (!client) {
                requireTls(handshake, peer.host());
            }
            return authenticate(handshake, client, peer.host());
        }
        catch (IOException ex) {
            log.debug("Closing the connection with {}: {}", peer.host(), ex.toString());
            throw ex;
        }
        finally {
            release(peer);
        }
    }

    /**
     * Register an incoming handshake. At the limit, cancel the oldest one of the host
     * that has the most. Rejecting the new one would let idle connections lock out
     * members.
     */
    private synchronized void admit(Pending peer) {
        if (this.pending.size() >= MAX_PENDING) {
            Map<InetAddress, Long> counts = this.pending.stream()
                .collect(Collectors.groupingBy(Pending::host, Collectors.counting()));
            Pending oldest = Collections.max(this.pending,
                    Comparator.comparing((Pending other) -> counts.getOrDefault(other.host(), 0L)));
            this.pending.remove(oldest);
            oldest.thread().interrupt();
        }
        this.pending.add(peer);
    }

    private synchronized void release(Pending peer) {
        this.pending.remove(peer);
    }

    private void requireTls(Handshake handshake, InetAddress host) throws IOException {
        byte[] member = ProtocolHeaders.member();
        byte[] header = handshake.peek(member.length);
        if (header[0] == HANDSHAKE_RECORD) {
            return;
        }
        if (Arrays.equals(header, member)) {
            // This is not logged here. A member with TLS also sends this header when it
            // diagnoses a failed handshake, and the sender logs the result.
            handshake.sendNotice(this.notice);
        }
        throw new EOFException("The peer at " + host.getHostAddress() + " does not use TLS");
    }

    private Session authenticate(Handshake handshake, boolean client, InetAddress host) throws IOException {
        TlsContext context = this.contexts.get();
        SSLEngine engine = context.newEngine(client);
        try {
            ByteBuffer received = handshake.run(engine, client ? new ReentrantLock() : this.incomingComputation);
            context.checkPeer(engine);
            return new Session(engine, received);
        }
        catch (SSLException ex) {
            warnOnce((client ? "to " : "from ") + host.getHostAddress(), TlsContext.describe(ex));
            handshake.sendAlert(engine);
            throw ex;
        }
    }

    /** Log each cause once for each host, and at most one message in ten seconds. */
    private void warnOnce(String connection, String cause) {
        synchronized (this.logged) {
            String key = connection + cause;
            if (!this.logged.contains(key) && this.logRate.warn("",
                    "Closed a connection {} because the TLS handshake failed: {}. If the other side is a member, compare"
                            + " the SSL bundles (processhub.cluster.ssl).",
                    connection, cause)) {
                if (this.logged.size() >= MAX_LOGGED) {
                    this.logged.clear();
                }
                this.logged.add(key);
            }
        }
    }

}
