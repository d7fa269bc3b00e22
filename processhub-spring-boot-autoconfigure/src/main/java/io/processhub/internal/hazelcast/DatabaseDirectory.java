package io.processhub.internal.hazelcast;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.processhub.internal.cluster.discovery.MemberDirectory;
import io.processhub.internal.cluster.discovery.MemberTable;
import io.processhub.internal.hazelcast.TableHeartbeat.Peer;
import io.processhub.internal.hazelcast.tls.GeneratedKeys;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Polling;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Publishes this member's address and certificates in the database, and reads those of
 * the other members. Thread-safe.
 */
public final class DatabaseDirectory implements MemberDirectory, AutoCloseable {

    private static final Logger log = EscapingLogger.of(DatabaseDirectory.class);

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /**
     * How long a row may stay unchanged before a starting member stops waiting for it, if
     * the database is fast.
     */
    private static final Duration PROOF_OF_LIFE = Duration.ofMillis(2500);

    /**
     * How long a member may run outside this cluster before it is reported. Clusters try
     * to merge every 5 s.
     */
    private static final Duration GRACE = Duration.ofSeconds(6);

    /** Limits the queries that unknown certificates can cause. */
    private static final Duration LOOKUP_INTERVAL = Duration.ofMillis(100);

    private final TableHeartbeat heartbeat;

    private final boolean callOnly;

    /** Whether this member could replace running ones that a restore has hidden. */
    private final boolean awaitsHiddenMembers;

    private final long firstReadAt;

    private final @Nullable GeneratedKeys keys;

    private volatile String address = "";

    private volatile @Nullable HazelcastInstance hazelcast;

    private volatile @Nullable String problem;

    private volatile boolean failing;

    private volatile long nextLookup = Time.nanos();

    /**
     * Write this member's row, and keep updating it.
     * @param keyRotation the lifetime of this member's keys, or {@code null} if it
     * generates none
     */
    public DatabaseDirectory(MemberTable table, boolean callOnly, @Nullable Duration keyRotation) {
        this.heartbeat = new TableHeartbeat(table, INTERVAL);
        this.callOnly = callOnly;
        this.keys = (keyRotation != null) ? new GeneratedKeys(keyRotation, this::isTrusted) : null;
        beat();
        // In this order, so that the proof covers the rows that were read.
        this.awaitsHiddenMembers = !callOnly && !table.isInMemory()
                && (!isProvenUnrestored(table) || !this.heartbeat.peers().isEmpty());
        this.firstReadAt = Time.nanos();
        this.heartbeat.repeat(this::tryBeat);
    }

    private static boolean isProvenUnrestored(MemberTable table) {
        try {
            return table.unrestoredFor().compareTo(PROOF_OF_LIFE) >= 0;
        }
        catch (RuntimeException ex) {
            log.debug("Failed to renew the proof that the database has not been restored; continuing without it.", ex);
            return false;
        }
    }

    public @Nullable GeneratedKeys keys() {
        return this.keys;
    }

    private synchronized void beat() {
        HazelcastInstance member = this.hazelcast;
        boolean joined = member != null && member.getLifecycleService().isRunning();
        String node = (member != null && joined) ? member.getCluster().getLocalMember().getUuid().toString() : "";
        Consumer<String> write = (certificates) -> this.heartbeat.beat((member == null || joined) ? this.address : "",
                node, this.callOnly, certificates);
        if (this.keys != null) {
            this.keys.publish(write);
        }
        else {
            write.accept("");
        }
        if (member != null && joined) {
            report(this.heartbeat.outsiders(member, GRACE));
        }
    }

    private void tryBeat() {
        try {
            beat();
            this.failing = false;
        }
        catch (HazelcastInstanceNotActiveException ex) {
            log.debug("The member has shut down.", ex);
        }
        catch (RuntimeException ex) {
            if (!this.failing) {
                log.warn(
                        "Failed to update the member table; will retry. New members cannot join this one until then: {}",
                        FailureText.withRoot(ex));
            }
            this.failing = true;
        }
    }

    private void report(List<String> unreached) {
        String found = unreached.isEmpty() ? null : unreached.stream().allMatch(this.heartbeat::hasMet)
                ? "This member (" + this.address + ") has lost its connection to the running members at " + unreached
                        + ", and keeps trying to reach them."
                : "This member (" + this.address + ") cannot connect to the running members at " + unreached
                        + ". Open TCP port " + HostAndPort.parse(unreached.getFirst(), 0).port()
                        + " (processhub.cluster.port) between all instances, in both directions."
                        + " If an address is wrong, set processhub.cluster.bind-address or processhub.cluster.advertised-address on that member.";
        if (found != null && !found.equals(this.problem)) {
            log.warn("{}", found);
        }
        this.problem = found;
    }

    /**
     * Describe the running workers that this member cannot reach, or return {@code null}
     * if there are none.
     */
    public @Nullable String problem() {
        return this.problem;
    }

    /** Return whether workers are running outside this member's cluster. */
    public boolean hasOutsiders() {
        HazelcastInstance member = this.hazelcast;
        return member != null && !this.heartbeat.outsiders(member, Duration.ZERO).isEmpty();
    }

    /**
     * Of two members that start together, at least one finds the other, because each
     * writes before it reads.
     */
    @Override
    public void register(InetSocketAddress self) {
        this.address = ListedMembers.format(self.getHostString().replaceFirst("%.*", ""), self.getPort());
        tryBeat();
        // A change takes one beat of the other member to write, and one of this to read.
        Duration timeout = PROOF_OF_LIFE.plus(this.heartbeat.latency().multipliedBy(2));
        Threads.runUntilInterrupted(() -> {
            // A restored table looks like that of a stopped cluster, until the running
            // members have written their rows again.
            if ((this.awaitsHiddenMembers || this.heartbeat.hasFoundStaleRows())
                    && !Polling.await(this::hasFoundCluster, timeout.minus(Time.since(this.firstReadAt)))) {
                tryBeat();
            }
            Polling.await(() -> hasFoundCluster() || listening().noneMatch((peer) -> isUndecided(peer, timeout)),
                    timeout);
        });
    }

    private boolean hasFoundCluster() {
        return listening().anyMatch((peer) -> peer.alive() && !peer.row().entry().node().isEmpty());
    }

    private static boolean isUndecided(Peer peer, Duration timeout) {
        return !peer.alive() && peer.row().age().compareTo(timeout) < 0
                && Time.nanos() - peer.since() < timeout.toNanos();
    }

    TableHeartbeat heartbeat() {
        return this.heartbeat;
    }

    /** Record that this member has joined or formed a cluster. */
    public void joined(HazelcastInstance member) {
        this.hazelcast = member;
    }

    private Stream<Peer> listening() {
        return this.heartbeat.peers().stream().filter((peer) -> !peer.row().entry().address().isEmpty());
    }

    @Override
    public List<InetSocketAddress> members() {
        return listening().filter(Peer::alive)
            .map((peer) -> HostAndPort.parse(peer.row().entry().address(), 0))
            .map((found) -> InetSocketAddress.createUnresolved(found.host(), found.port()))
            .toList();
    }

    @Override
    public boolean listsThisApplication() {
        return true;
    }

    private boolean isTrusted(String certificate) {
        if (!isListed(certificate) && !this.failing && Time.hasPassed(this.nextLookup)) {
            this.heartbeat.tryRead();
            this.nextLookup = Time.after(LOOKUP_INTERVAL);
        }
        return isListed(certificate);
    }

    private boolean isListed(String certificate) {
        return this.heartbeat.peers()
            .stream()
            .anyMatch((peer) -> List.of(peer.row().entry().certificates().split(" ")).contains(certificate));
    }

    @Override
    public void close() {
        this.heartbeat.close();
    }

    @Override
    public String toString() {
        return "the database";
    }

}
