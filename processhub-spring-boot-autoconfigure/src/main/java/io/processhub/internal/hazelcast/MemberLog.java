package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.stream.Stream;

import com.hazelcast.config.Config;
import com.hazelcast.logging.LogEvent;
import com.hazelcast.logging.LogListener;
import com.hazelcast.logging.Logger;
import io.processhub.hazelcast.ClusterSecret;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.hazelcast.map.HazelcastHeartbeat;
import io.processhub.internal.runtime.EscapingLogger;
import org.jspecify.annotations.Nullable;

/**
 * What a Hazelcast member of our own logs: its warnings and errors, without those that
 * alarm for nothing. Levels of loggers would do the same to all members and clients of
 * this JVM.
 */
public final class MemberLog implements LogListener {

    private static final String TYPE = "hazelcast.logging.type";

    private static final String QUIET = "processhub.hazelcast.quiet";

    /**
     * Warn at length that a member is gone, also in order, of which the hub has a line,
     * that one stays alone that was told to, and of each answer and each of its own tasks
     * that is late after a split or a pause.
     */
    private static final List<String> ERRORS_ONLY = Stream
        .of("internal.partition.", "internal.server.tcp.", "instance.impl.Node", "internal.cluster.ClusterService",
                "internal.cluster.impl.MembershipManager", "spi.impl.operationservice.impl.InboundResponseHandler",
                "spi.impl.operationservice.impl.OutboundResponseHandler",
                "spi.impl.operationservice.impl.InvocationMonitor")
        .map("com.hazelcast."::concat)
        .toList();

    /**
     * Nothing depends on their work any more when their member ends; what the last one
     * could not write the hub says itself.
     */
    private static final List<String> UNTIL_THE_END = Stream
        .of("internal.partition.", "internal.cluster.", "internal.server.", "spi.impl.operationservice.",
                "map.impl.mapstore.writebehind.DefaultWriteBehindProcessor")
        .map("com.hazelcast."::concat)
        .toList();

    /**
     * A response that arrived after its call had timed out, and steps of a merge that are
     * retried a second later.
     */
    private static final List<String> HARMLESS = List.of("Future.complete(Object) on completed future",
            "Still have pending migration tasks, cannot lock cluster state!",
            "While changing cluster state to FROZEN!");

    private static final String EXPIRED_HEARTBEAT = "Ignoring heartbeat from ";

    /** What a member answers that has just left; the others go on without it. */
    private static final String HAS_LEFT = "Master: null";

    /** Two applications on one machine, and both are fine. */
    private static final List<String> OTHER_CLUSTERS = List.of("members part of different cluster",
            "the target cluster has a different cluster-name");

    private final MemberNode node;

    /** Whether this member asks everybody on its machine, and not those it was told. */
    private final boolean meetsOthers;

    private final ExpiredHeartbeats expiredHeartbeats;

    private MemberLog(MemberNode node) {
        this.node = node;
        Config config = node.config();
        this.expiredHeartbeats = new ExpiredHeartbeats(HazelcastHeartbeat.of(config).interval());
        this.meetsOthers = config.getAdvancedNetworkConfig().getJoin().getTcpIpConfig() instanceof LocalMembers
                && !ClusterSecret.isIn(config);
    }

    /** Marks the configuration of a member that is to log in this way. */
    public static Config quieten(Config config) {
        return config.setProperty(TYPE, "slf4j").setProperty(QUIET, "true");
    }

    /**
     * Takes the mark off: the member logs whatever the levels of its loggers let pass.
     */
    public static Config tellAll(Config config) {
        return config.setProperty(QUIET, "false");
    }

    private static boolean isQuiet(Config config) {
        return Boolean.parseBoolean(config.getProperty(QUIET));
    }

    /** Before a member is made of the configuration. */
    static void prepare(Config config) {
        if (isQuiet(config)) {
            // whoever comes first decides for all who choose no type
            Logger.newLoggerFactory("slf4j");
            config.setProperty(TYPE, "none");
        }
    }

    /** As soon as the member can log. */
    static void listenTo(MemberNode node) {
        if (isQuiet(node.config())) {
            node.addLogListener(Level.WARNING, new MemberLog(node));
        }
    }

    @Override
    public void log(LogEvent event) {
        LogRecord line = event.getLogRecord();
        if (String.valueOf(line.getMessage()).startsWith(EXPIRED_HEARTBEAT)) {
            if (this.expiredHeartbeats.isPersistent(System.nanoTime())) {
                EscapingLogger.of(line.getLoggerName())
                    .warn("{}. The clock of a member has stepped or stood still, or heartbeats are delayed. If this"
                            + " continues for processhub.cluster.heartbeat-timeout, the cluster splits.",
                            line.getMessage());
            }
        }
        else if (isWorthTelling(line, this.node.isRunning()) && !(this.meetsOthers && isOfAnotherCluster(line))) {
            EscapingLogger.of(line.getLoggerName())
                .atLevel(isError(line) ? org.slf4j.event.Level.ERROR : org.slf4j.event.Level.WARN)
                .setCause(line.getThrown())
                .log(line.getMessage());
        }
    }

    /**
     * Whether somebody should read it.
     * @param running whether the member has not begun to end
     */
    static boolean isWorthTelling(LogRecord line, boolean running) {
        return (isError(line) || !isOf(line, ERRORS_ONLY)) && (running || !isOf(line, UNTIL_THE_END))
                && HARMLESS.stream().noneMatch(String.valueOf(line.getMessage())::startsWith)
                && !isOfOneThatHasLeft(line);
    }

    private static boolean isOfOneThatHasLeft(LogRecord line) {
        Throwable thrown = line.getThrown();
        return (line.getMessage() + ((thrown != null) ? thrown.toString() : "")).contains(HAS_LEFT);
    }

    private static boolean isOfAnotherCluster(LogRecord line) {
        return OTHER_CLUSTERS.stream().anyMatch(String.valueOf(line.getMessage())::contains);
    }

    private static boolean isError(LogRecord line) {
        return line.getLevel().intValue() >= Level.SEVERE.intValue();
    }

    private static boolean isOf(LogRecord line, List<String> some) {
        return some.stream().anyMatch(line.getLoggerName()::startsWith);
    }

    /**
     * Distinguishes the burst of expired heartbeats that a member reads after a pause,
     * which is harmless, from heartbeats that keep arriving expired.
     */
    static final class ExpiredHeartbeats {

        private final long interval;

        private @Nullable Long first;

        private long last;

        private boolean reported;

        ExpiredHeartbeats(Duration interval) {
            this.interval = interval.toNanos();
        }

        /** Record one; return true once for each series that outlasts an interval. */
        synchronized boolean isPersistent(long nanos) {
            if (this.first == null || nanos - this.last > 2 * this.interval) {
                this.first = nanos;
                this.reported = false;
            }
            this.last = nanos;
            boolean report = !this.reported && nanos - this.first > this.interval * 3 / 2;
            this.reported |= report;
            return report;
        }

    }

}
