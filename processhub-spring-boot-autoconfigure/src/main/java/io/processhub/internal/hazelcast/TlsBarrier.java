package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.internal.hazelcast.MemberPortProbe.Census;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import io.processhub.internal.hazelcast.tls.TlsContext;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.startup.StartupWait;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a starting member from running a second copy of every child beside a cluster that
 * it cannot join because of its TLS settings.
 * <p>
 * A mismatch is symmetric, so the members that already run have precedence: they never
 * wait, and neither does a member that has joined them. Any other member proceeds only if
 * it finds no mismatching peer while it can be found itself. Of two such members, at
 * least one therefore sees the other and waits. To keep both from waiting forever, a
 * waiting member <em>hides</em> (it closes incoming connections) unless its own cluster
 * outnumbers the mismatching peers.
 */
public final class TlsBarrier {

    private static final Logger log = EscapingLogger.of(TlsBarrier.class);

    /**
     * How long to wait for a merge with peers whose settings match. They may belong to
     * another cluster, in which case no merge happens.
     */
    private static final Duration MERGE_TIMEOUT = Duration.ofSeconds(30);

    /** The mean time between two attempts. It varies, so that one side wins a tie. */
    private static final int RETRY_MILLIS = 1000;

    private final MemberTls tls;

    private final HazelcastInstance hazelcast;

    private final List<HazelcastCluster> hubs;

    public TlsBarrier(MemberTls tls, HazelcastInstance hazelcast, List<HazelcastCluster> hubs) {
        this.tls = tls;
        this.hazelcast = hazelcast;
        this.hubs = hubs;
    }

    /**
     * Wait, without a timeout, until this member may start its hubs.
     * @param waiting called once if the member has to wait
     */
    public void await(Runnable waiting) throws InterruptedException {
        if (ownProblem() == null && this.tls.mismatches().isEmpty()) {
            return;
        }
        waiting.run();
        try (StartupWait _ = StartupWait.begin()) {
            awaitMatchingPeers();
            if (this.tls.startBlockedBy() != null) {
                log.info("The TLS settings no longer prevent this member from starting.");
            }
        }
        catch (InterruptedException ex) {
            log.info("The application is shutting down while it waits for matching TLS settings.");
            throw ex;
        }
        finally {
            this.tls.setHidden(false);
            this.tls.setStartBlockedBy(null);
        }
    }

    private void awaitMatchingPeers() throws InterruptedException {
        long blockedAt = Time.nanos();
        while (this.hubs.stream().noneMatch(HazelcastCluster::isRunningOnAnotherNode)) {
            String ownProblem = ownProblem();
            Census peers = MemberCustomizer.probePeers(this.hazelcast);
            boolean mergePending = peers.matching() > 0;
            int mismatches = peers.mismatching();
            if (ownProblem != null || mismatches > 0) {
                blockedAt = Time.nanos();
                this.tls.setHidden(ownProblem != null
                        || (!mergePending && this.hazelcast.getCluster().getMembers().size() <= mismatches));
                block((ownProblem != null) ? "its own SSL bundle is not usable: " + ownProblem
                        : "its TLS settings do not match those of a peer");
            }
            else if (this.tls.isHidden()) {
                this.tls.setHidden(false);
                continue;
            }
            else if (!mergePending || Time.nanos() - blockedAt > MERGE_TIMEOUT.toNanos()) {
                return;
            }
            Thread.sleep(ThreadLocalRandom.current().nextInt(RETRY_MILLIS / 2, RETRY_MILLIS * 3 / 2));
        }
    }

    private void block(String reason) {
        if (!reason.equals(this.tls.startBlockedBy())) {
            log.error(
                    "This member runs no children and is not ready, because {}. It would otherwise form a separate"
                            + " cluster. It starts as soon as the cause is removed; see processhub.cluster.ssl.",
                    reason);
            this.tls.setStartBlockedBy(reason);
        }
    }

    private @Nullable String ownProblem() {
        TlsContext context = this.tls.context();
        return (context != null) ? context.selfTest() : null;
    }

}
