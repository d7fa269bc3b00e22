package io.processhub.internal.hazelcast;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.ServerSocketEndpointConfig;
import io.processhub.internal.support.logging.EscapingLogger;

/**
 * Supports training runs, in which the JVM halts as soon as the application context is
 * refreshed, typically to create a CDS archive or an AOT cache. The Hazelcast member
 * still starts, so that its classes are recorded. It must not join a live cluster,
 * because it would receive part of the data and then halt.
 */
public final class TrainingRun {

    private static final String EXIT = "spring.context.exit";

    private TrainingRun() {
    }

    public static boolean isActive() {
        return "onRefresh".equalsIgnoreCase(System.getProperty(EXIT));
    }

    /** In a training run, keep the member from joining others or taking their ports. */
    public static void isolate(Config config) {
        if (!isActive() || config.getUserContext().put(EXIT, true) != null) {
            return;
        }
        EscapingLogger.of(TrainingRun.class).info("Training run ({}=onRefresh): this member joins no cluster.", EXIT);
        config.setProperty("hazelcast.discovery.enabled", "false");
        config.getNetworkConfig().setPort(0).setJoin(noJoin());
        config.getAdvancedNetworkConfig().setJoin(noJoin()).getEndpointConfigs().values().forEach((endpoint) -> {
            if (endpoint instanceof ServerSocketEndpointConfig server) {
                server.setPort(0);
            }
        });
    }

    /** Return a configuration with which a member looks for no others. */
    public static JoinConfig noJoin() {
        JoinConfig join = new JoinConfig();
        join.getAutoDetectionConfig().setEnabled(false);
        join.getMulticastConfig().setEnabled(false);
        return join;
    }

}
