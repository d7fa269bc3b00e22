package io.processhub.internal.hazelcast;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import io.processhub.internal.runtime.EscapingLogger;
import org.slf4j.Logger;

/**
 * Checks whether a Hazelcast member listens at an address, by sending the member protocol
 * header. Hazelcast itself waits for minutes if a peer, such as another program or a
 * paused member, accepts a connection and never responds.
 */
final class MemberPortProbe extends MembershipAdapter {

    private static final Logger log = EscapingLogger.of(MemberPortProbe.class);

    private static final byte[] PROTOCOL_HEADER = "HZC".getBytes(StandardCharsets.US_ASCII);

    private static final int CONNECT_MILLIS = 2_000;

    /**
     * How long to wait for a response. On a busy machine, a starting member may listen
     * for several seconds before it responds.
     */
    private static final int RESPONSE_MILLIS = 5_000;

    /**
     * The timeout for addresses that failed before. It allows for one retransmitted
     * packet.
     */
    private static final int RETRY_MILLIS = 1_500;

    private enum ProbeResult {

        MEMBER, NOBODY, STRANGER, SILENT

    }

    private final int responseMillis;

    private final Set<Address> unresponsive = ConcurrentHashMap.newKeySet();

    MemberPortProbe() {
        this(RESPONSE_MILLIS);
    }

    /** Create a probe with the given response timeout. */
    MemberPortProbe(int responseMillis) {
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
        long end = System.nanoTime() + timeout.toNanos();
        Map<Address, ProbeResult> found = probe(addresses);
        while (found.containsValue(ProbeResult.SILENT) && !found.containsValue(ProbeResult.MEMBER)
                && System.nanoTime() - end < 0 && !Thread.currentThread().isInterrupted()) {
            found = probe(addresses);
        }
        Set<Address> others = new HashSet<>();
        found.forEach((address, who) -> {
            if (who == ProbeResult.MEMBER || who == ProbeResult.NOBODY) {
                this.unresponsive.remove(address);
                others.add(address);
            }
            else if (this.unresponsive.add(address)) {
                Thread.ofVirtual().name("processhub-greeting").start(() -> warnOf(address, who));
            }
        });
        return others;
    }

    /**
     * Warn that no member responds at the address. A port that accepted the connection
     * but did not respond is probed once more first, because a starting member on a busy
     * machine may need twice the timeout.
     */
    private void warnOf(Address address, ProbeResult who) {
        if (who == ProbeResult.STRANGER || probe(address, CONNECT_MILLIS, this.responseMillis) != ProbeResult.MEMBER) {
            log.warn(
                    "No member responds on port {} of {}. The port belongs to another program or to a paused member, or"
                            + " the machine is unreachable. Continuing without that address.",
                    address.getPort(), address.getHost());
        }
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
        return Map.copyOf(found);
    }

    private ProbeResult probe(Address address) {
        return this.unresponsive.contains(address) ? probe(address, RETRY_MILLIS, RETRY_MILLIS)
                : probe(address, CONNECT_MILLIS, this.responseMillis);
    }

    private static ProbeResult probe(Address address, int connectMillis, int answerMillis) {
        try (Socket socket = new Socket()) {
            socket.connect(address.getInetSocketAddress(), connectMillis);
            return handshake(socket, answerMillis);
        }
        catch (SocketTimeoutException ex) {
            return ProbeResult.STRANGER;
        }
        catch (IOException ex) {
            return ProbeResult.NOBODY;
        }
    }

    private static ProbeResult handshake(Socket socket, int millis) {
        try {
            socket.setSoTimeout(millis);
            socket.getOutputStream().write(PROTOCOL_HEADER);
            return Arrays.equals(socket.getInputStream().readNBytes(PROTOCOL_HEADER.length), PROTOCOL_HEADER)
                    ? ProbeResult.MEMBER : ProbeResult.STRANGER;
        }
        catch (SocketTimeoutException ex) {
            return ProbeResult.SILENT;
        }
        catch (IOException ex) {
            return ProbeResult.STRANGER;
        }
    }

}
