package io.processhub.internal.hazelcast.recovery;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.support.time.RunningClock;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long each other member has been silent or disconnected. Pauses of this
 * member do not count. Updated by one thread, and read by any.
 */
final class Contacts {

    /** Long enough for a connection to be established in any one region. */
    private static final int CONNECT_MILLIS = 400;

    private final MemberNode node;

    private volatile Map<Member, Contact> contacts = Map.of();

    private final RunningClock clock = new RunningClock(Duration.ofMillis(250));

    private long updatedAt;

    private record Contact(@Nullable Long lastRead, long silent, long disconnected) {

    }

    Contacts(MemberNode node) {
        this.node = node;
    }

    /** Return whether a new TCP connection to an address succeeds promptly. */
    static boolean isReachable(Address address) {
        try (Socket socket = new Socket()) {
            socket.connect(address.getInetSocketAddress(), CONNECT_MILLIS);
            return true;
        }
        catch (IOException ex) {
            return false;
        }
    }

    void update() {
        long now = this.clock.nanos();
        long step = now - this.updatedAt;
        this.updatedAt = now;
        Map<Member, Contact> next = new LinkedHashMap<>();
        for (Member member : this.node.members()) {
            if (!member.localMember()) {
                Contact last = this.contacts.getOrDefault(member, new Contact(null, 0, 0));
                Long read = this.node.lastRead(member);
                next.put(member,
                        (read == null)
                                ? new Contact(last.lastRead(), last.silent() + step,
                                        (last.lastRead() != null) ? last.disconnected() + step : 0)
                                : new Contact(read, read.equals(last.lastRead()) ? last.silent() + step : 0, 0));
            }
        }
        this.contacts = next;
    }

    Set<Member> members() {
        return this.contacts.keySet();
    }

    /** Return how long nothing has arrived from a member. */
    Duration silenceOf(Member member) {
        Contact contact = this.contacts.get(member);
        return Duration.ofNanos((contact != null) ? contact.silent() : 0);
    }

    boolean isSilentFor(Member member, Duration time) {
        Contact contact = this.contacts.get(member);
        return contact != null && contact.silent() >= time.toNanos();
    }

    boolean isDisconnectedFor(Member member, Duration time) {
        Contact contact = this.contacts.get(member);
        return contact != null && contact.disconnected() >= time.toNanos();
    }

}
