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
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Filters the log of a member that ProcessHub starts, so that only relevant warnings and
 * errors appear. Logger levels cannot do this, because they would affect all Hazelcast
 * members and clients in the JVM.
 */
public final class MemberLogFilter implements LogListener {

    private static final String TYPE = "hazelcast.logging.type";

    private static final String QUIET = "processhub.hazelcast.quiet";

    /**
     * Loggers whose warnings are suppressed, because they warn about expected events.
     * These events are a member that leaves (which the hub logs itself), a member that is
     * configured to run alone, and responses or internal tasks that a network partition
     * or a pause has delayed.
     */
    private static final List<String> ERRORS_ONLY = Stream
        .of("internal.partition.", "internal.server.tcp.", "instance.impl.Node", "internal.cluster.ClusterService",
                "internal.cluster.impl.MembershipManager", "spi.impl.operationservice.impl.InboundResponseHandler",
                "spi.impl.operationservice.impl.OutboundResponseHandler",
                "spi.impl.operationservice.impl.InvocationMonitor")
        .map("com.hazelcast."::concat)
        .toList();

    /**
     * Loggers that are suppressed during shutdown, when their failures no longer matter.
     * {@code ShutdownFlush} reports the states that could not be written.
     */
    private static final List<String> SILENT_DURING_SHUTDOWN = Stream
        .of("internal.partition.", "internal.cluster.", "internal.server.", "spi.impl.operationservice.",
                "map.impl.mapstore.writebehind.DefaultWriteBehindProcessor")
        .map("com.hazelcast."::concat)
        .toList();

    /**
     * The beginnings of harmless messages, which are suppressed. They report a response
     * that arrived after its call had timed out, a step of a cluster merge that is
     * retried a second later, or a pause, which the hub logs itself.
     */
    private static final List<String> HARMLESS = List.of("Future.complete(Object) on completed future",
            "Still have pending migration tasks, cannot lock cluster state!", "While changing cluster state to FROZEN!",
            "Resetting heartbeat timestamps");

    private static final String EXPIRED_HEARTBEAT = "Ignoring heartbeat from ";

    /**
     * Text that identifies an error response from a member that has just left. Such
     * messages are suppressed, because the remaining members are not affected.
     */
    private static final String HAS_LEFT = "Master: null";

    /**
     * Text that Hazelcast logs when it contacts a member of another cluster. This is
     * harmless if two different applications run on one machine.
     */
    private static final List<String> OTHER_CLUSTERS = List.of("members part of different cluster",
            "the target cluster has a different cluster-name");

    private final MemberNode node;

    /** Whether this member probes all local ports, and so may contact other clusters. */
    private final boolean scansLocalPorts;

    private final ExpiredHeartbeats expiredHeartbeats;

    private MemberLogFilter(MemberNode node) {
        this.node = node;
        Config config = node.config();
        this.expiredHeartbeats = new ExpiredHeartbeats(HazelcastHeartbeat.of(config).interval());
        this.scansLocalPorts = config.getAdvancedNetworkConfig().getJoin().getTcpIpConfig() instanceof LocalMembers
                && !ClusterSecret.isIn(config);
    }

    /** Enable the filter in a member's configuration. */
    public static Config enable(Config config) {
        return config.setProperty(TYPE, "slf4j").setProperty(QUIET, "true");
    }

    /** Disable the filter, so that only the logger levels apply. */
    public static Config disable(Config config) {
        return config.setProperty(QUIET, "false");
    }

    private static boolean isQuiet(Config config) {
        return Boolean.parseBoolean(config.getProperty(QUIET));
    }

    /** Turn off Hazelcast's own log output. Call this before the member starts. */
    static void prepare(Config config) {
        if (isQuiet(config)) {
            // Create the SLF4J factory first, because the first factory becomes the
            // default for all Hazelcast instances in the JVM.
            Logger.newLoggerFactory("slf4j");
            config.setProperty(TYPE, "none");
        }
    }

    /** Install the filter. Call this as soon as the member can log. */
    static void listenTo(MemberNode node) {
        if (isQuiet(node.config())) {
            node.addLogListener(Level.WARNING, new MemberLogFilter(node));
        }
    }

    @Override
    public void log(LogEvent event) {
        LogRecord line = event.getLogRecord();
        if (String.valueOf(line.getMessage()).startsWith(EXPIRED_HEARTBEAT)) {
            if (this.expiredHeartbeats.isPersistent(Time.nanos())) {
                EscapingLogger.of(line.getLoggerName())
                    .warn("{}. The clock of a member has jumped or stopped, or heartbeats are delayed. If this"
                            + " continues for processhub.cluster.heartbeat-timeout, the cluster splits.",
                            line.getMessage());
            }
        }
        else if (isRelevant(line, this.node.isRunning()) && !(this.scansLocalPorts && isOfAnotherCluster(line))) {
            EscapingLogger.of(line.getLoggerName())
                .atLevel(isError(line) ? org.slf4j.event.Level.ERROR : org.slf4j.event.Level.WARN)
                .setCause(line.getThrown())
                .log(line.getMessage());
        }
    }

    /**
     * Return whether a record should be logged.
     * @param running whether the member has not begun to shut down
     */
    static boolean isRelevant(LogRecord line, boolean running) {
        return (isError(line) || !isOf(line, ERRORS_ONLY)) && (running || !isOf(line, SILENT_DURING_SHUTDOWN))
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
     * Detects a lasting problem with heartbeats that Hazelcast ignores as too old. A
     * short burst of them is harmless: a member reads such a burst after each pause.
     */
    static final class ExpiredHeartbeats {

        private final long interval;

        private @Nullable Long first;

        private long last;

        private boolean reported;

        ExpiredHeartbeats(Duration interval) {
            this.interval = interval.toNanos();
        }

        /**
         * Record an expired heartbeat and return whether to warn. Returns {@code true}
         * once for each series that lasts longer than 1.5 heartbeat intervals.
         */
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
