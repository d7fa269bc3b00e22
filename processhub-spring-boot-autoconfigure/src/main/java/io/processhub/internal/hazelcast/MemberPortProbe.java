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

    private static final byte[] WORD = "HZC".getBytes(StandardCharsets.US_ASCII);

    private static final int CONNECT_MILLIS = 2_000;

    /**
     * On a busy machine, a starting member may listen for several seconds before it
     * responds.
     */
    private static final int ANSWER_MILLIS = 5_000;

    /**
     * The timeout for addresses that failed before. It allows for one retransmitted
     * packet.
     */
    private static final int AGAIN_MILLIS = 1_500;

    private enum Who {

        MEMBER, NOBODY, STRANGER, SILENT

    }

    private final int answerMillis;

    private final Set<Address> strangers = ConcurrentHashMap.newKeySet();

    MemberPortProbe() {
        this(ANSWER_MILLIS);
    }

    /** Create a probe with the given response timeout. */
    MemberPortProbe(int answerMillis) {
        this.answerMillis = answerMillis;
    }

    /** Suppress the warning for a member whose removal has already been logged. */
    @Override
    public void memberRemoved(MembershipEvent event) {
        this.strangers.add(event.getMember().getAddress());
    }

    /**
     * Probe the addresses concurrently. Return those at which a member responds, and
     * those at which nothing listens, because a member may still start there.
     * @param patience how long to keep probing if no member responds but some port is
     * silent, because that port may belong to the only other member, which is paused
     */
    Collection<Address> withoutStrangers(Collection<Address> addresses, Duration patience) {
        long end = System.nanoTime() + patience.toNanos();
        Map<Address, Who> found = ask(addresses);
        while (found.containsValue(Who.SILENT) && !found.containsValue(Who.MEMBER) && System.nanoTime() - end < 0
                && !Thread.currentThread().isInterrupted()) {
            found = ask(addresses);
        }
        Set<Address> others = new HashSet<>();
        found.forEach((address, who) -> {
            if (who == Who.MEMBER || who == Who.NOBODY) {
                this.strangers.remove(address);
                others.add(address);
            }
            else if (this.strangers.add(address)) {
                Thread.ofVirtual().name("processhub-greeting").start(() -> warnOf(address, who));
            }
        });
        return others;
    }

    /**
     * Probe a silent port again first, because a starting member on a busy machine may
     * need twice the timeout.
     */
    private void warnOf(Address address, Who who) {
        if (who == Who.STRANGER || ask(address, CONNECT_MILLIS, this.answerMillis) != Who.MEMBER) {
            log.warn(
                    "No member responds on port {} of {}. The port belongs to another program or to a paused member, or"
                            + " the machine is unreachable. Continuing without it.",
                    address.getPort(), address.getHost());
        }
    }

    private Map<Address, Who> ask(Collection<Address> addresses) {
        Map<Address, Who> found = new ConcurrentHashMap<>();
        List<Thread> questions = addresses.stream()
            .map((address) -> Thread.startVirtualThread(() -> found.put(address, ask(address))))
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

    private Who ask(Address address) {
        return this.strangers.contains(address) ? ask(address, AGAIN_MILLIS, AGAIN_MILLIS)
                : ask(address, CONNECT_MILLIS, this.answerMillis);
    }

    private static Who ask(Address address, int connectMillis, int answerMillis) {
        try (Socket socket = new Socket()) {
            socket.connect(address.getInetSocketAddress(), connectMillis);
            return greet(socket, answerMillis);
        }
        catch (SocketTimeoutException ex) {
            return Who.STRANGER;
        }
        catch (IOException ex) {
            return Who.NOBODY;
        }
    }

    private static Who greet(Socket socket, int millis) {
        try {
            socket.setSoTimeout(millis);
            socket.getOutputStream().write(WORD);
            return Arrays.equals(socket.getInputStream().readNBytes(WORD.length), WORD) ? Who.MEMBER : Who.STRANGER;
        }
        catch (SocketTimeoutException ex) {
            return Who.SILENT;
        }
        catch (IOException ex) {
            return Who.STRANGER;
        }
    }

}
