package io.processhub.internal.feature.source;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.Hub;

/** Selects the member that polls a source, among the members that have the source. */
final class PollerElection {

    private final Hub hub;

    private final ConfiguredMembers configured;

    PollerElection(Hub hub) {
        this(hub, new ConfiguredMembers());
    }

    PollerElection(Hub hub, ConfiguredMembers configured) {
        this.hub = hub;
        this.configured = configured;
    }

    private List<Member> staying() {
        return this.hub.members().stream().filter((member) -> !member.isLeaving()).toList();
    }

    /**
     * Return the permission to poll a source bean. It belongs to the oldest member of the
     * oldest application version, and to an unproven member only if there is no other.
     */
    PollPermission ofApplication(String source) {
        return () -> {
            Member poller = pollers().get(source);
            return poller != null && poller.id().equals(this.hub.localMember().id());
        };
    }

    /** Return the member that polls each source of the application. */
    Map<String, Member> pollers() {
        Map<String, Member> pollers = new TreeMap<>();
        staying().stream()
            .sorted(Comparator.comparing(Member::isUnproven)
                .thenComparingLong((member) -> member.application().since()))
            .forEach((member) -> member.application().sources().forEach((name) -> pollers.putIfAbsent(name, member)));
        return pollers;
    }

    /**
     * Return the permission to apply {@code processhub.children}. It belongs to the
     * oldest member of the newest proven application version. It does not include
     * starting missing children, which {@link ConfiguredChildrenStarter} does.
     * @param stopUnlisted whether to stop children that no member lists any more
     */
    PollPermission ofConfiguration(boolean stopUnlisted) {
        return new PollPermission() {

            @Override
            public boolean isHeld() {
                Member self = PollerElection.this.hub.localMember();
                return staying().stream()
                    .filter((member) -> member.application().name().equals(self.application().name()))
                    .min(Comparator.comparing(Member::isUnproven)
                        .thenComparingLong((member) -> -member.application().since()))
                    .filter((member) -> member.id().equals(self.id()))
                    .isPresent();
            }

            @Override
            public boolean starts() {
                return false;
            }

            @Override
            public boolean stops() {
                return stopUnlisted && haveAllTheSameList();
            }

            @Override
            public boolean mayChange(ChildRecord row) {
                return row.claims().stream().map(Claim::member).allMatch(PollerElection.this::hasOwnVersion);
            }

        };
    }

    private boolean haveAllTheSameList() {
        List<Member> present = this.hub.members();
        long lists = present.stream()
            .filter((member) -> !member.isLeaving())
            .map((member) -> member.application().children())
            .distinct()
            .count();
        return lists == 1 && !this.configured.missesAnotherList(this.hub.localMember(), present);
    }

    private boolean hasOwnVersion(MemberId holder) {
        String version = this.hub.localMember().application().version();
        return this.hub.members()
            .stream()
            .filter((member) -> member.id().equals(holder))
            .allMatch((member) -> member.application().version().equals(version));
    }

}
