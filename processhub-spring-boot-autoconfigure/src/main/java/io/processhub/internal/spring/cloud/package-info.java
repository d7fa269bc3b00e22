/**
 * Implementation of the Spring Cloud support. Members discover each other as instances of
 * a service ({@link DiscoveredMembers}), and requests are routed to the member that runs
 * a child ({@link ChildRoutes}).
 * <p>
 * Design decisions:
 * <ul>
 * <li>An instance publishes only the address of its Hazelcast member. Members use it to
 * find their cluster, and the load balancer uses it to find the instance that runs a
 * child. Consul rejects keys with dots, so its keys use dashes.</li>
 * <li>A service registry may lag minutes behind the cluster. A request is therefore not
 * rejected if the child's member is not listed. It is sent to any instance, which can
 * forward it.</li>
 * <li>Many class paths contain a {@code DiscoveryClient} that knows no instances. Unless
 * it is configured explicitly, discovery is therefore used only if the service registry
 * lists a member or the application registers itself.</li>
 * <li>Real registries are tested in other modules, because a registry's client would
 * register every application that shares its class path.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.spring.cloud;

import org.jspecify.annotations.NullMarked;
