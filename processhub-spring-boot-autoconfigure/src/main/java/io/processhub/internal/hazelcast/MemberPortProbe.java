package io.processhub.internal.hazelcast;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import javax.net.ssl.SSLException;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import io.processhub.internal.hazelcast.tls.ProtocolHeaders;
import io.processhub.internal.hazelcast.tls.TlsContext;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.time.Time;
import org.slf4j.Logger;

/**
 * Checks whether a Hazelcast member listens at an address, by sending the member protocol
 * header. Hazelcast itself waits for minutes if a peer, such as another program or a
 * paused member, accepts a connection and never responds. The probe also finds the
 * members whose TLS settings do not match, and reports them to {@link MemberTls}.
 */
final class MemberPortProbe extends MembershipAdapter {

    private static final Logger log = EscapingLogger.of(MemberPortProbe.class);

    private static final String CLOSED = "that member closed the connection during the TLS handshake";

    private static final int CONNECT_MILLIS = 2_000;

    /**
     * How long to wait for a response. On a busy machine, a starting member may listen
     * for several seconds before it responds.
     */
    private static final int RESPONSE_MILLIS = 5_000;

    /** The numbers of peers whose TLS settings do and do not match this member's. */
    record Census(int matching, int mismatching) {
    }

    private sealed interface ProbeResult {

    }

    private enum Peer implements ProbeResult {

        MEMBER, NOBODY, STRANGER, SILENT

    }

    private record Mismatch(String cause) implements ProbeResult {
    }

    private final MemberTls tls;

    private final byte[] tlsRequired;

    private final int responseMillis;

    private final Set<Address> unresponsive = ConcurrentHashMap.newKeySet();

    MemberPortProbe(MemberTls tls, String clusterName) {
        this(tls, clusterName, RESPONSE_MILLIS);
    }

    /** Create a probe with the given response timeout. */
    MemberPortProbe(MemberTls tls, String clusterName, int responseMillis) {
        this.tls = tls;
        this.tlsRequired = ProtocolHeaders.tlsRequired(clusterName);
        this.responseMillis = responseMillis;
    }

    /**
     * Mark the address of a removed member as unresponsive, so that no warning is logged
     * for it. The removal has already been logged.
     */
    @Override
    public void memberRemoved(MembershipEvent event) {
        this.unresponsive.add(event.getMember().getAddress());
    }

    /**
     * Probe the addresses concurrently. Return those at which a member responds. Also
     * return those at which nothing listens, because a member may still start there.
     * @param timeout how long to keep probing if no member responds but some port accepts
     * connections; that port may belong to the only other member, which may be paused
     */
    Collection<Address> candidates(Collection<Address> addresses, Duration timeout) {
        long end = Time.after(timeout);
        Map<Address, ProbeResult> found = probe(addresses);
        while (found.containsValue(Peer.SILENT) && !found.containsValue(Peer.MEMBER) && !Time.hasPassed(end)
                && !Thread.currentThread().isInterrupted()) {
            found = probe(addresses);
        }
        Set<Address> others = new HashSet<>();
        found.forEach((address, who) -> {
            if (who == Peer.MEMBER || who == Peer.NOBODY) {
                this.unresponsive.remove(address);
                others.add(address);
            }
            else if (this.unresponsive.add(address) && !(who instanceof Mismatch)) {
                Thread.ofVirtual().name("processhub-greeting").start(() -> warnOf(address, who));
            }
        });
        return others;
    }

    /** Probe the addresses once, and count the members that respond. */
    Census census(Collection<Address> addresses) {
        Map<Address, ProbeResult> found = probe(addresses);
        return new Census(Collections.frequency(found.values(), Peer.MEMBER),
                (int) found.values().stream().filter(Mismatch.class::isInstance).count());
    }

    /**
     * Warn that no member responds at the address. A port that accepted the connection
     * but did not respond is probed once more first, because a starting member on a busy
     * machine may need twice the timeout.
     */
    private void warnOf(Address address, ProbeResult who) {
        if (who == Peer.STRANGER || isNoMember(probe(address, CONNECT_MILLIS, this.responseMillis))) {
            log.warn(
                    "No member responds on port {} of {}. The port belongs to another program, to a paused member or to one that is waiting for matching TLS settings, or"
                            + " the machine is unreachable or takes longer than {} ms to respond. Continuing without that address.",
                    address.getPort(), address.getHost(), CONNECT_MILLIS);
        }
    }

    private static boolean isNoMember(ProbeResult result) {
        return result instanceof Peer && result != Peer.MEMBER;
    }

    private Map<Address, ProbeResult> probe(Collection<Address> addresses) {
        Map<Address, ProbeResult> found = new ConcurrentHashMap<>();
        List<Thread> questions = addresses.stream()
            .map((address) -> Thread.startVirtualThread(() -> found.put(address, probe(address))))
            .toList();
        try {
            for (Thread question : questions) {
                question.join();
            }
        }
        catch (InterruptedException ex) {
            questions.forEach(Thread::interrupt);
            Thread.currentThread().interrupt();
        }
        reportMismatches(found);
        return Map.copyOf(found);
    }

    /** Report the mismatches. A peer that is paused keeps its previous result. */
    private void reportMismatches(Map<Address, ProbeResult> found) {
        Map<String, String> before = this.tls.mismatches();
        Map<String, String> mismatches = new HashMap<>();
        found.replaceAll((address, result) -> {
            String peer = ListedMembers.format(address.getHost(), address.getPort());
            if (result instanceof Mismatch(String cause)) {
                mismatches.put(peer, cause);
            }
            else if (result == Peer.SILENT && before.containsKey(peer)) {
                mismatches.put(peer, before.get(peer));
                return new Mismatch(before.get(peer));
            }
            else if (result == Peer.MEMBER) {
                this.tls.matches(peer);
            }
            return result;
        });
        this.tls.setMismatches(mismatches);
    }

    private ProbeResult probe(Address address) {
        // An address that has failed must not delay every search, but a response takes
        // as long as a connection does.
        return probe(address, CONNECT_MILLIS,
                this.unresponsive.contains(address) ? CONNECT_MILLIS : this.responseMillis);
    }

    private ProbeResult probe(Address address, int connectMillis, int answerMillis) {
        TlsContext context = this.tls.context();
        if (context == null) {
            return probe(address, connectMillis, answerMillis, this::exchangeHeaders);
        }
        Exchange secure = (socket) -> handshake(socket, context);
        ProbeResult first = probe(address, connectMillis, answerMillis, secure);
        if (!(first instanceof Mismatch)) {
            return first;
        }
        // Connect again without TLS to find out whether the peer is a member at all.
        ProbeResult plain = probe(address, connectMillis, answerMillis, this::exchangeHeaders);
        if (plain == Peer.MEMBER) {
            return new Mismatch("this member uses TLS and that member does not");
        }
        // The peer has TLS on. Try again, because a network fault can also end a
        // handshake.
        return (plain instanceof Mismatch) ? probe(address, connectMillis, answerMillis, secure) : plain;
    }

    private static ProbeResult probe(Address address, int connectMillis, int answerMillis, Exchange exchange) {
        try (Socket socket = new Socket()) {
            socket.connect(address.getInetSocketAddress(), connectMillis);
            socket.setSoTimeout(answerMillis);
            return run(exchange, socket);
        }
        catch (SocketTimeoutException ex) {
            return Peer.STRANGER;
        }
        catch (IOException ex) {
            return Peer.NOBODY;
        }
    }

    private static ProbeResult run(Exchange exchange, Socket socket) {
        try {
            return exchange.run(socket);
        }
        catch (SocketTimeoutException ex) {
            return Peer.SILENT;
        }
        catch (IOException ex) {
            return Peer.STRANGER;
        }
    }

    /**
     * Perform a TLS handshake and exchange the headers. With TLS 1.3, a client learns
     * that its certificate was rejected only when it first reads.
     */
    private ProbeResult handshake(Socket socket, TlsContext context) throws IOException {
        try {
            ProbeResult result = exchangeHeaders(context.newClient(socket));
            return (result == Peer.MEMBER) ? result : new Mismatch(CLOSED);
        }
        catch (SocketTimeoutException ex) {
            throw ex;
        }
        catch (IOException ex) {
            return new Mismatch((ex instanceof SSLException) ? TlsContext.describe(ex) : CLOSED);
        }
    }

    private ProbeResult exchangeHeaders(Socket socket) throws IOException {
        byte[] member = ProtocolHeaders.member();
        socket.getOutputStream().write(member);
        byte[] response = socket.getInputStream().readNBytes(member.length);
        if (Arrays.equals(response, member)) {
            return Peer.MEMBER;
        }
        boolean needsTls = Arrays.equals(response, Arrays.copyOf(this.tlsRequired, member.length))
                && Arrays.equals(socket.getInputStream().readNBytes(this.tlsRequired.length - member.length),
                        Arrays.copyOfRange(this.tlsRequired, member.length, this.tlsRequired.length));
        return needsTls ? new Mismatch("that member uses TLS and this member does not") : Peer.STRANGER;
    }

    private interface Exchange {

        ProbeResult run(Socket socket) throws IOException;

    }

}
