package io.processhub.internal.spring.autoconfigure;

import java.util.List;
import java.util.function.Supplier;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.internal.hazelcast.bridge.HazelcastInternals;
import io.processhub.internal.support.logging.LogMuting;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Holds the Hazelcast member that ProcessHub starts if the application has no Hazelcast
 * instance, or has only clients of other clusters. Whether an instance is a client is
 * known only after it has been created, so this bean always exists. It is not itself a
 * {@code HazelcastInstance}, because a second bean of that type would make the
 * application's injection points ambiguous.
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
            // Load Hazelcast without its long warning about missing JVM flags, which are
            // optional.
            LogMuting.run(HazelcastInternals.INSTANCE_FACTORY, ManagedMember::loadHazelcast);
            member = this.start.get();
            this.started = member;
        }
        return member;
    }

    private static void loadHazelcast() {
        try {
            Class.forName(HazelcastInternals.INSTANCE_FACTORY);
        }
        catch (ClassNotFoundException | LinkageError ex) {
            // The error is reported when the member starts.
        }
    }

    /**
     * Return the member that ProcessHub starts, or {@code null} if the application
     * already has a Hazelcast member of its own.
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
