package io.processhub.internal.spring.cloud;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;

import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.internal.Hub;
import io.processhub.internal.member.hub.LocalHub;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Finds the service instance that runs a child. It looks up the child's member in the
 * hub's registry, and matches that member's address against the metadata of each service
 * instance. Host names in the metadata are resolved on each lookup, so IP addresses are
 * preferable.
 */
public final class ChildRoutes {

    private final List<Hub> hubs;

    public ChildRoutes(BeanFactory beans) {
        this.hubs = new CreatedHubs(beans);
    }

    /**
     * Return the service instances that run the child. If none can be identified, return
     * all of them.
     */
    public List<ServiceInstance> to(String child, List<ServiceInstance> instances) {
        return holder(child)
            .map((member) -> instances.stream().filter((instance) -> isAt(member.name(), instance)).toList())
            .filter((found) -> !found.isEmpty())
            .orElse(instances);
    }

    private Optional<Member> holder(String child) {
        try {
            ChildKey key = ChildKey.of(child);
            return this.hubs.stream().flatMap((hub) -> holder(key, hub).stream()).findFirst();
        }
        catch (IllegalArgumentException ex) {
            return Optional.empty();
        }
    }

    private static Optional<Member> holder(ChildKey child, Hub hub) {
        return ((hub instanceof LocalHub local) ? local.inspector().placementOf(child) : hub.registry().find(child))
            .flatMap((row) -> row.active())
            .map(Claim::member)
            .flatMap((id) -> hub.members().stream().filter((member) -> member.id().equals(id)).findFirst());
    }

    private static boolean isAt(String name, ServiceInstance instance) {
        return MemberMetadata.addressIn(instance)
            .filter((address) -> name.endsWith(":" + address.getPort()))
            .filter((address) -> name.equals(nameOf(address)))
            .isPresent();
    }

    /** Format an address as a member name. */
    private static String nameOf(InetSocketAddress address) {
        try {
            String host = InetAddress.getByName(address.getHostString()).getHostAddress();
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
        }
        catch (UnknownHostException ex) {
            return "";
        }
    }

}
