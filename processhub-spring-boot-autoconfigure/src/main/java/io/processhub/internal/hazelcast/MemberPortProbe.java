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
 * Finds out who listens at an address, by the word with which members begin to talk.
 * Hazelcast itself waits for minutes for somebody who accepts a connection and then says
 * nothing: another program, or a member that is paused.
 */
final class MemberPortProbe extends MembershipAdapter {

    private static final Logger log = EscapingLogger.of(MemberPortProbe.class);

    private static final byte[] WORD = "HZC".getBytes(StandardCharsets.US_ASCII);

    private static final int CONNECT_MILLIS = 2_000;

    /** A member that is starting on a busy machine listens seconds before it talks. */
    private static final int ANSWER_MILLIS = 5_000;

    /** For those who have not answered before; a packet may be lost and sent again. */
    private static final int AGAIN_MILLIS = 1_500;

    private enum Who {

        MEMBER, NOBODY, STRANGER, SILENT

    }

    private final int answerMillis;

    private final Set<Address> strangers = ConcurrentHashMap.newKeySet();

    MemberPortProbe() {
        this(ANSWER_MILLIS);
    }

    /** Greeting that is answered in this time, or not at all. */
    MemberPortProbe(int answerMillis) {
        this.answerMillis = answerMillis;
    }

    /** Nobody needs to be told once more that a member is not there. */
    @Override
    public void memberRemoved(MembershipEvent event) {
        this.strangers.add(event.getMember().getAddress());
    }

    /**
     * Those where a member answers or nobody listens: who is not there may come. Asks all
     * at once.
     * @param patience how long to go on asking if no member answers, but somebody keeps
     * silent: that may be the only member, which is paused and will go on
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

    /** One that has just started, on a busy machine, may need twice the time. */
    private void warnOf(Address address, Who who) {
        if (who == Who.STRANGER || ask(address, CONNECT_MILLIS, this.answerMillis) != Who.MEMBER) {
            log.warn(
                    "nobody answers as a member on port {} of {}: there is another program, a member that is"
                            + " paused, or a machine that cannot be reached; this member goes on without it",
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
