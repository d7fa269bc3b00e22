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
 * The Hazelcast member of our own, if it is needed: the application has no instance, or
 * only clients of other clusters. Whether an instance is a client shows when it is there,
 * so this is no bean of Hazelcast's type, which the application would have to tell from
 * its own.
 */
final class OwnMember implements DisposableBean {

    private final Supplier<HazelcastInstance> start;

    private @Nullable HazelcastInstance started;

    OwnMember(Supplier<HazelcastInstance> start) {
        this.start = start;
    }

    /** Starts it when it is asked for first. */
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
     * When Hazelcast's first class is loaded, it warns at length of flags that the JVM
     * has not, and that it can do without.
     */
    private static void loadSilently() {
        String name = HazelcastInternals.INSTANCE_FACTORY;
        LoggingSystem logging = LoggingSystem.get(OwnMember.class.getClassLoader());
        LoggerConfiguration configured = logging.getLoggerConfiguration(name);
        LogLevel before = (configured != null) ? configured.getConfiguredLevel() : null;
        logging.setLogLevel(name, LogLevel.OFF);
        try {
            Class.forName(name);
        }
        catch (ClassNotFoundException | LinkageError ex) {
            // whoever needs it next reports it
        }
        finally {
            logging.setLogLevel(name, before);
        }
    }

    /**
     * The member beside the instances of an application; null if one of them is a member.
     */
    @Nullable HazelcastInstance besides(ObjectProvider<HazelcastInstance> applications) {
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
