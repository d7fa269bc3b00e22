package io.processhub.internal.autoconfigure;

import java.util.List;
import java.util.function.Supplier;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.internal.hazelcast.bridge.HazelcastInternals;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;

/**
 * Holds the Hazelcast member that ProcessHub starts if the application has no instance,
 * or has only clients of other clusters. A client can be recognized only after it has
 * been created. This bean is therefore not a {@code HazelcastInstance}, which would make
 * the application's injection points ambiguous.
 */
final class ManagedMember implements DisposableBean {

    private final Supplier<HazelcastInstance> start;

    private @Nullable HazelcastInstance started;

    ManagedMember(Supplier<HazelcastInstance> start) {
        this.start = start;
    }

    /** Return the member, starting it on first use. */
    synchronized HazelcastInstance get() {
        HazelcastInstance member = this.started;
        if (member == null) {
            loadSilently();
            member = this.start.get();
            this.started = member;
        }
        return member;
    }

    /**
     * Load Hazelcast without its long warning about missing JVM flags, which are
     * optional.
     */
    private static void loadSilently() {
        String name = HazelcastInternals.INSTANCE_FACTORY;
        LoggingSystem logging = LoggingSystem.get(ManagedMember.class.getClassLoader());
        LoggerConfiguration configured = logging.getLoggerConfiguration(name);
        LogLevel before = (configured != null) ? configured.getConfiguredLevel() : null;
        logging.setLogLevel(name, LogLevel.OFF);
        try {
            Class.forName(name);
        }
        catch (ClassNotFoundException | LinkageError ex) {
            // The error is reported when the member starts.
        }
        finally {
            logging.setLogLevel(name, before);
        }
    }

    /**
     * Return this member, or {@code null} if one of the application's instances is a
     * member.
     */
    @Nullable HazelcastInstance unlessProvidedBy(ObjectProvider<HazelcastInstance> applications) {
        List<HazelcastInstance> instances = applications.stream().toList();
        return instances.stream().noneMatch(HubNode::isMember) ? get() : null;
    }

    @Override
    public synchronized void destroy() {
        if (this.started != null) {
            this.started.shutdown();
        }
    }

}
