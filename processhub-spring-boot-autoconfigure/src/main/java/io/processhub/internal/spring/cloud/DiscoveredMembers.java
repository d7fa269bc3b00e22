package io.processhub.internal.spring.cloud;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.BooleanSupplier;

import io.processhub.internal.cluster.discovery.MemberDirectory;
import io.processhub.internal.support.logging.EscapingLogger;
import org.slf4j.Logger;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * Discovers members through a service registry. Every instance of the service whose
 * metadata contains a member address counts as a member.
 */
public final class DiscoveredMembers implements MemberDirectory {

    private static final Logger log = EscapingLogger.of(DiscoveredMembers.class);

    private final DiscoveryClient client;

    private final String serviceId;

    private final BooleanSupplier registersItself;

    private volatile List<InetSocketAddress> known = List.of();

    private volatile String lastWarning = "";

    private volatile boolean used;

    /**
     * Create a directory for the instances of a service.
     * @param registersItself reports whether this application registers itself in a
     * service registry
     */
    public DiscoveredMembers(DiscoveryClient client, String serviceId, BooleanSupplier registersItself) {
        this.client = client;
        this.serviceId = serviceId;
        this.registersItself = registersItself;
    }

    @Override
    public boolean listsThisApplication() {
        return this.registersItself.getAsBoolean() || !lookUp().isEmpty();
    }

    /** Return whether the member has searched for its cluster in this directory. */
    public boolean isUsed() {
        return this.used;
    }

    @Override
    public List<InetSocketAddress> members() {
        this.used = true;
        return lookUp();
    }

    private List<InetSocketAddress> lookUp() {
        try {
            List<ServiceInstance> instances = this.client.getInstances(this.serviceId);
            this.known = instances.stream().flatMap((one) -> MemberMetadata.addressIn(one).stream()).toList();
            warn((this.known.isEmpty() && !instances.isEmpty()) ? "has instances, but none has the metadata entry "
                    + MemberMetadata.PORT + ", so no members can be discovered" : "");
        }
        catch (RuntimeException ex) {
            log.debug("Failed to look up service '{}'", this.serviceId, ex);
            warn("could not be looked up in the service registry; using the last known member addresses: " + ex);
        }
        return this.known;
    }

    /**
     * Log a warning unless it is the same as the previous one. The service registry is
     * polled every few seconds, so the warning would otherwise flood the log.
     */
    private void warn(String warning) {
        if (!warning.isEmpty() && !warning.equals(this.lastWarning)) {
            log.warn("Service '{}' {}", this.serviceId, warning);
        }
        this.lastWarning = warning;
    }

    @Override
    public String toString() {
        return "service '" + this.serviceId + "'";
    }

}
