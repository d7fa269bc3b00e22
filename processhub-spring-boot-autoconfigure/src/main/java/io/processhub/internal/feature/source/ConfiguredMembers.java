package io.processhub.internal.feature.source;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.support.logging.EscapingLogger;
import org.slf4j.Logger;

/**
 * Tracks the members whose {@code processhub.children} still count. A member that
 * disappears without shutting down may only be cut off, so its list counts until it
 * returns or is replaced. Thread-safe.
 */
final class ConfiguredMembers {

    private static final Logger log = EscapingLogger.of(ConfiguredMembers.class);

    /** The hub's list of members changes before the event about a departure arrives. */
    private final Map<MemberId, Member> connected = new HashMap<>();

    private final List<Member> lost = new ArrayList<>();

    private boolean logged;

    synchronized void accept(ProcessHubEvent event) {
        if (event instanceof ProcessHubEvent.MemberJoined(Member member)) {
            this.connected.put(member.id(), member);
            this.lost.removeIf((other) -> other.name().equals(member.name()) || haveSameList(other, member));
        }
        else if (event instanceof ProcessHubEvent.MemberLeft(Member member)) {
            this.connected.remove(member.id());
            if (!member.isLeaving()) {
                this.lost.add(member);
                this.logged = false;
            }
        }
    }

    /** Discard what is known, because a stopped hub misses departures. */
    synchronized void clear() {
        this.connected.clear();
        this.lost.clear();
    }

    /** Return whether an absent member may list children that this one does not. */
    synchronized boolean missesAnotherList(Member self, List<Member> present) {
        List<Member> absent = Stream.concat(this.connected.values().stream(), this.lost.stream())
            .filter((member) -> !haveSameList(member, self)
                    && present.stream().noneMatch((other) -> other.name().equals(member.name())))
            .toList();
        if (!this.logged && absent.stream().anyMatch(this.lost::contains)) {
            this.logged = true;
            log.warn("Unlisted children are not stopped (processhub.sources.stop-unlisted), because the members {}"
                    + " have disappeared without shutting down and may still list them. If those members do not"
                    + " return, stop the children manually.", absent.stream().map(Member::name).toList());
        }
        return !absent.isEmpty();
    }

    private static boolean haveSameList(Member one, Member other) {
        return one.application().children().equals(other.application().children());
    }

}
