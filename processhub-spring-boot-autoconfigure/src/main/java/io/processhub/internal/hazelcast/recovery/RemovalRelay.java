package io.processhub.internal.hazelcast.recovery;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

import com.hazelcast.cluster.Member;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Polling;

/**
 * Lets the oldest responsive worker remove members although it is not Hazelcast's master.
 * It reports failed members to those that {@linkplain CallOnlyDeference only call}, and
 * removes any of these that would delay the removal by not responding.
 */
final class RemovalRelay implements Runnable {

    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(200);

    /** Limits the wait for a member that keeps sending but does not respond. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(5);

    private final MemberNode node;

    private final Contacts contacts;

    /** A member that runs is not silent for this long, however slow the network is. */
    private final Duration overdue;

    private final Set<Member> reported = new HashSet<>();

    RemovalRelay(MemberNode node, Contacts contacts, Duration heartbeatInterval) {
        this.node = node;
        this.contacts = contacts;
        this.overdue = heartbeatInterval.plus(RESPONSE_TIMEOUT);
    }

    @Override
    public void run() {
        List<Member> suspected = this.node.suspected();
        this.reported.retainAll(suspected);
        if (this.reported.containsAll(suspected)) {
            return;
        }
        List<Member> members = this.node.members();
        List<Member> older = members.stream().takeWhile((member) -> !member.localMember()).toList();
        if (!older.stream().allMatch((member) -> ClusterRecovery.isCallOnly(member) || suspected.contains(member))) {
            return;
        }
        List<Member> callers = members.stream()
            .filter((member) -> ClusterRecovery.isCallOnly(member) && ClusterRecovery.runsOn(member)
                    && !suspected.contains(member))
            .toList();
        for (Member failed : suspected) {
            if (this.reported.add(failed) && (older.contains(failed) || !ClusterRecovery.isCallOnly(failed))) {
                report(failed, callers, older.isEmpty() || suspected.contains(members.getFirst()), members.getFirst());
            }
        }
    }

    /** A new master waits for every member, whereas a working one waits for none. */
    private void report(Member failed, List<Member> callers, boolean needsAll, Member master) {
        if (ClusterRecovery.isCallOnly(failed)) {
            ClusterRecovery.expel(this.node, failed, "it does not respond");
        }
        Map<Member, CompletableFuture<?>> responses = new LinkedHashMap<>();
        callers.forEach((caller) -> responses.put(caller, this.node.report(failed, caller)));
        responses.keySet().removeIf((caller) -> !needsAll && !caller.equals(master));
        Threads.runUntilInterrupted(() -> {
            Polling.await(() -> responses.values().stream().allMatch(CompletableFuture::isDone), RESPONSE_TIMEOUT);
            Polling.await(() -> haveRespondedOrAreSilent(responses), MAX_WAIT);
        });
        responses.forEach((caller, response) -> {
            if (response.state() != Future.State.SUCCESS && this.node.member(failed.getUuid()) != null) {
                ClusterRecovery.expel(this.node, caller, "it delays the removal of " + failed.getAddress());
            }
        });
    }

    private boolean haveRespondedOrAreSilent(Map<Member, CompletableFuture<?>> responses) {
        this.contacts.update();
        return responses.entrySet()
            .stream()
            .allMatch((response) -> response.getValue().isDone()
                    || this.contacts.isSilentFor(response.getKey(), this.overdue));
    }

}
