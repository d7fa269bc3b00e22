package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.processhub.internal.cluster.discovery.MemberTable;
import io.processhub.internal.hazelcast.TableHeartbeat.Peer;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Polling;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Checks that all members write through one node of a multi-primary database. The hub
 * relies on row locks, which such a database does not share among its nodes. The servers'
 * settings do not show how connections are routed, so each member publishes its node.
 * Does nothing on other databases.
 */
public final class SingleWriterCheck implements AutoCloseable {

    private static final Logger log = EscapingLogger.of(SingleWriterCheck.class);

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** How long a starting member waits for a row that names another node to change. */
    private static final Duration PROOF_OF_LIFE = Duration.ofSeconds(4);

    private static final String PROBLEM = "The database has several writers (Galera or multi-primary Group Replication),"
            + " whose row locks do not exclude each other: ";

    private static final String ACTION = "Route the connections of all members to one node at a time,"
            + " and make the proxy close its existing connections when it switches.";

    private final TableHeartbeat heartbeat;

    private final Supplier<@Nullable String> node;

    private volatile String own = "";

    private volatile @Nullable String problem;

    /** When this member first saw the current disagreement. */
    private @Nullable Long disagreesSince;

    /**
     * Create a check that has not started.
     * @param node queries this member's node, which is {@code null} on other databases
     */
    public SingleWriterCheck(MemberTable table, Supplier<@Nullable String> node) {
        this.heartbeat = new TableHeartbeat(table, INTERVAL);
        this.node = node;
    }

    /**
     * Check now, and report later violations in the log. Like the other startup checks,
     * this is skipped if the database is unavailable.
     * @param alternating queries the nodes between which this member's connections
     * alternate
     * @throws HubStartException if this member would write through a second node
     */
    public void start(Supplier<List<String>> alternating) {
        try {
            if (!beat()) {
                return;
            }
        }
        catch (RuntimeException ex) {
            log.debug("Failed to check whether the database has several writers.", ex);
            return;
        }
        this.heartbeat.repeat(this::check);
        List<String> nodes = alternating.get();
        String found = nodes.isEmpty() ? awaitVerdict()
                : PROBLEM + "this member's connections alternate between " + nodes + ".";
        if (found != null) {
            close();
            throw new HubStartException(found, ACTION);
        }
    }

    private @Nullable String awaitVerdict() {
        Duration timeout = PROOF_OF_LIFE.plus(this.heartbeat.latency().multipliedBy(4));
        BooleanSupplier decided = () -> this.problem != null
                || elsewhere().noneMatch((peer) -> peer.row().age().compareTo(timeout) < 0);
        Threads.runUntilInterrupted(() -> Polling.await(decided, timeout.multipliedBy(2)));
        return this.problem;
    }

    private boolean beat() {
        String current = this.node.get();
        if (current != null) {
            this.own = current;
            // Only a row with a node deletes the stale ones.
            this.heartbeat.beat(current, "writer", false, "");
        }
        return current != null;
    }

    /** Members notice a switch at different times, so only a further write counts. */
    private void check() {
        if (!beat() || elsewhere().noneMatch(Peer::alive)) {
            this.disagreesSince = null;
            this.problem = null;
            return;
        }
        long since = Objects.requireNonNullElseGet(this.disagreesSince, Time::nanos);
        this.disagreesSince = since;
        List<String> others = elsewhere().filter((peer) -> peer.alive() && peer.since() - since > 0)
            .map((peer) -> peer.row().entry().address())
            .distinct()
            .sorted()
            .toList();
        if (!others.isEmpty() && this.problem == null) {
            this.problem = PROBLEM + "this member uses " + this.own + ", but running members write through " + others
                    + ".";
            log.error("{} {}", this.problem, ACTION);
        }
    }

    private Stream<Peer> elsewhere() {
        return this.heartbeat.peers().stream().filter((peer) -> !peer.row().entry().address().equals(this.own));
    }

    @Override
    public void close() {
        this.heartbeat.close();
    }

}
