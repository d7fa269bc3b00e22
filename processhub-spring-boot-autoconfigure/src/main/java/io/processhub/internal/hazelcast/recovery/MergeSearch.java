package io.processhub.internal.hazelcast.recovery;

import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
import io.processhub.internal.core.loop.MergePreference;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;

/**
 * Makes a member without a quorum rejoin as soon as it can, and keeps the other side from
 * merging into it. Hazelcast alone searches every few seconds, and chooses the direction
 * by size and address. Thread-safe.
 */
final class MergeSearch {

    /** How long the address of a lost member is tried. */
    private static final long RETENTION = Duration.ofMinutes(10).toNanos();

    /**
     * How long the selected side waits for the other one to merge. That side may have
     * been started by the application, or selected for another hub.
     */
    private static final long PATIENCE = Duration.ofSeconds(9).toNanos();

    static final Duration INTERVAL = Duration.ofMillis(200);

    private final Supplier<List<Address>> discovered;

    private final Map<String, MergePreference> preferences = new ConcurrentHashMap<>();

    private final Map<Address, Long> lastSeen = new ConcurrentHashMap<>();

    private final Map<Address, Long> deferredSince = new ConcurrentHashMap<>();

    MergeSearch(Supplier<List<Address>> discovered) {
        this.discovered = discovered;
    }

    void prefer(String hubId, MergePreference preference) {
        this.preferences.put(hubId, preference);
    }

    private boolean stays() {
        return this.preferences.values().stream().anyMatch(MergePreference::stays);
    }

    boolean mayMergeInto(Address target, long now) {
        this.deferredSince.values().removeIf((since) -> now - since > 3 * PATIENCE);
        return !stays() || now - this.deferredSince.computeIfAbsent(target, (_) -> now) > PATIENCE;
    }

    void observe(List<Member> members) {
        long now = Time.nanos();
        for (Member member : members) {
            this.lastSeen.put(member.getAddress(), now);
            this.deferredSince.remove(member.getAddress());
        }
        this.lastSeen.values().removeIf((seen) -> now - seen > RETENTION);
    }

    boolean isSearching(MemberNode node) {
        boolean searches = this.preferences.values().stream().anyMatch(MergePreference::searches)
                || node.members().stream().allMatch(ClusterRecovery::isCallOnly);
        return searches && !stays() && node.isMaster();
    }

    void search(MemberNode node) throws InterruptedException {
        if (!isSearching(node)) {
            return;
        }
        // A voter's address alone is not enough, because the database may be a copy.
        Map<Address, CompletableFuture<Boolean>> probes = new LinkedHashMap<>();
        Stream.concat(this.discovered.get().stream().filter(this::isVoter), this.lastSeen.keySet().stream())
            .distinct()
            .filter((address) -> !node.hasMember(address))
            .forEach((address) -> probes.put(address, CompletableFuture.supplyAsync(() -> Contacts.isReachable(address),
                    Threads.virtual("processhub-probe")::start)));
        for (Map.Entry<Address, CompletableFuture<Boolean>> probe : probes.entrySet()) {
            if (probe.getValue().join()) {
                node.tryMerge(probe.getKey(), (others) -> others.stream().anyMatch(this::isVoter)
                        && node.members().stream().map(Member::getAddress).noneMatch(this::isVoter));
            }
        }
    }

    private boolean isVoter(Address address) {
        try {
            String name = MemberNode.format(address.getInetSocketAddress());
            return this.preferences.values().stream().anyMatch((preference) -> preference.voters().contains(name));
        }
        catch (UnknownHostException ex) {
            return false;
        }
    }

}
