package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.membership.StartingMembers;
import io.processhub.internal.core.protocol.EntityMessage;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.status.BusyChild;
import io.processhub.internal.core.status.ChildHistory;
import io.processhub.internal.core.status.ProbationStatus;
import io.processhub.internal.core.status.SourceStatus;
import io.processhub.internal.member.health.Vitals;
import io.processhub.internal.member.loop.CoordinatorView;
import io.processhub.internal.storage.state.CheckpointCounts;
import io.processhub.internal.storage.state.MemoryBudget;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.support.thread.Threads;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * Reports on a {@link LocalHub} for the Actuator endpoint, health indicators, meters and
 * readiness checks. It changes nothing, and always describes the hub's most recent start.
 * Thread-safe.
 */
public final class HubInspector {

    private final HubRuns runs;

    private final Cluster cluster;

    private final HubStores states;

    HubInspector(HubRuns runs, Cluster cluster, HubStores states) {
        this.runs = runs;
        this.cluster = cluster;
        this.states = states;
    }

    private HubRun run() {
        return this.runs.current();
    }

    /** Return the status of the child sources that any member polls, by name. */
    public Map<String, SourceStatus> sourceStatuses() {
        return run().view().sources();
    }

    /** Describe each source that has a problem, rejected rows or kept children. */
    public Map<String, String> sourceProblems() {
        Map<String, String> problems = new TreeMap<>();
        sourceStatuses().forEach((name, status) -> status.describe().ifPresent((text) -> problems.put(name, text)));
        return problems;
    }

    /** Return this member's checkpoint counts since the hub started. */
    public CheckpointCounts checkpoints() {
        return run().childRuntime().checkpoints().counts();
    }

    /**
     * Read the bytes that are stored for a child, without affecting the child. The result
     * is {@code null} if there are none, or if they belong to an earlier child with the
     * same ID.
     */
    public CompletableFuture<byte @Nullable []> storedState(ChildRecord row) {
        long startId = ChildTraits.of(row.key()).stateStartId(row.startId());
        return CompletableFuture.<byte @Nullable []>supplyAsync(() -> {
            run().awaitTrustedDatabase();
            StoredState stored = this.states.forType(row.spec().type()).peek(row.key());
            return (stored != null && stored.startId() == startId) ? stored.bytes() : null;
        }, Threads.virtual("processhub-state-reader")::start);
    }

    /** Return the number of entities that are active on this member. */
    public int activeEntities() {
        return run().childRuntime().threads().host().timers().activeEntities();
    }

    /**
     * Return the stack traces of children that monopolize a carrier thread of the JVM's
     * virtual thread scheduler.
     */
    public Map<ChildKey, String> carrierBlockers() {
        return run().childRuntime().threads().carrierStarvation().found();
    }

    /**
     * Return the record of a child, or that of an entity's range, without network access.
     */
    public Optional<ChildRecord> placementOf(ChildKey key) {
        return Optional.ofNullable(run().member().locator().recordOf(key)).filter((row) -> !row.isRemoved());
    }

    public MemoryBudget memory() {
        return run().childRuntime().checkpoints().memory();
    }

    /** Describe the unknown fields of states that have made calls fail, if any have. */
    public @Nullable String unknownFieldsProblem() {
        return run().childRuntime().checkpoints().bytes().unknownFieldsProblem();
    }

    /** Query the holder of an entity's range for its last move. This method blocks. */
    public Optional<EntityMessage.Arrival> findArrival(ChildKey key) {
        return run().childRuntime().entityRequests().findArrival(key);
    }

    /** Query the members for the runs of children. This method blocks. */
    public Map<MemberId, List<ChildHistory>> histories(List<ChildKey> keys, int maxFailures) {
        List<Member> queried = (run().gate().isOpen() && !keys.isEmpty()) ? respondingMembers() : List.of();
        return run().childRuntime().entityRequests().directory().histories(queried, keys, maxFailures);
    }

    /**
     * Query this and some other members for their busiest children. This method blocks.
     */
    public Map<MemberId, List<BusyChild>> busiest(List<Member> queried) {
        return run().childRuntime().entityRequests().directory().busiest(queried);
    }

    /**
     * Return the types of children that were working on other members when this one
     * joined, and that have not worked here.
     */
    public Set<String> untriedTypes() {
        return (run().view() instanceof CoordinatorView worker) ? worker.coordinator().untriedTypes() : Set.of();
    }

    /** Return why members, including this one, have not proved themselves. */
    public Map<MemberId, ProbationStatus> probations() {
        return run().view().probations();
    }

    /** Return the blocked calls and stalled starts that the members have reported. */
    public List<Message.Stalls> stalls() {
        return run().workerMember().map((workerMember) -> workerMember.stalls().all()).orElse(List.of());
    }

    public Vitals vitals() {
        return run().vitals();
    }

    /** Describe this member's due messages and alarms that make no progress. */
    public List<String> noProgress() {
        return run().noProgress();
    }

    /**
     * Return whether one or more members would have a quorum after another has left. The
     * result is empty on a member that only calls, which does not know the voters.
     */
    public Optional<Boolean> isQuorumAfterLeave(int remaining) {
        return (run().view() instanceof CoordinatorView worker)
                ? Optional.of(worker.coordinator().isQuorumAfterLeave(remaining)) : Optional.empty();
    }

    /**
     * Return the members that are still in the hub although nothing has arrived from them
     * for several seconds, oldest first, and how long each has been silent.
     */
    public Map<MemberId, Duration> silentMembers() {
        Map<String, Duration> nodes = this.cluster.silentNodes();
        Map<MemberId, Duration> silent = new LinkedHashMap<>();
        run().view().members().forEach((member) -> silent.compute(member.id(), (_, _) -> nodes.get(member.node())));
        return silent;
    }

    /** Return whether a member is cordoned only until its application is ready. */
    public boolean isStarting(MemberId id) {
        return run().view()
            .members()
            .stream()
            .anyMatch((member) -> member.id().equals(id) && StartingMembers.isStarting(member));
    }

    /** Return the members that are not {@linkplain #silentMembers() silent}. */
    public List<Member> respondingMembers() {
        Map<String, Duration> silent = this.cluster.silentNodes();
        return run().view().members().stream().filter((member) -> !silent.containsKey(member.node())).toList();
    }

    /**
     * Return the members that have a claim on a child, even a stopped one, or on an
     * entity's range.
     */
    public List<MemberId> claimantsOf(ChildKey key) {
        ChildRecord row = run().member().locator().recordOf(key);
        return (row != null) ? row.claims().stream().map(Claim::member).toList() : List.of();
    }

    /** Return the only member that can know whether an entity is active. */
    public MemberId holderOf(ChildKey entity) {
        return run().member().locator().rangeHolder(entity);
    }

    /** Return the configured peers if this member has reached none of them. */
    public List<String> unreachedPeers() {
        return this.cluster.unreachedPeers();
    }

    /**
     * Return whether this member has loaded its part of the registry map, if it stores
     * one.
     */
    public boolean hasLoadedRegistry() {
        return run().workerMember().map(WorkerMember::hasScannedRegistry).orElse(true);
    }

    /**
     * Return whether this member has just started, and has to wait for the timeout of
     * voters that it cannot find.
     */
    public boolean isAwaitingAbsentVoters() {
        return run().view().restrictions().awaitsAbsentVoters();
    }

    /** Return whether this voter has neither all votes nor a commit of the arbiter. */
    public boolean isCutOff() {
        return run().view().restrictions().cutOff();
    }

    /**
     * Return whether this member is rejoining its cluster, which lasts while it reaches
     * only some members.
     */
    public boolean isMerging() {
        return this.cluster.isMerging();
    }

}
