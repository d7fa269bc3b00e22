/**
 * <b>Spring Cloud:</b> members find each other as instances of a service, and requests
 * find the member that runs a child.
 *
 * <p>
 * <b>Finding members</b>
 * <ul>
 * <li>{@link HubDiscoveryAutoConfiguration}: turns it on</li>
 * <li>{@link DiscoveredMembers}, {@link ServiceIds}: who is there</li>
 * <li>{@link Announcement}, {@link EurekaAnnouncement}, {@link MemberMetadata}: tells the
 * others</li>
 * </ul>
 *
 * <p>
 * <b>Routing requests</b>
 * <ul>
 * <li>{@link ChildRoutingAutoConfiguration}, {@link ChildRoutingConfiguration}: turn it
 * on</li>
 * <li>{@link ChildRoutingSupplier}, {@link ChildRoutes}: find the instance</li>
 * </ul>
 *
 * <p>
 * <b>Why it is so</b>
 * <ul>
 * <li>The address of the Hazelcast member is all that an instance tells. By it members
 * find their cluster, and the load balancer finds the instance of the member that holds a
 * claim. Consul refuses keys with dots, so it gets dashes.</li>
 * <li>A registry may be minutes behind the cluster. So a request for a child that nobody
 * seems to run goes anywhere: it can be passed on, one that is refused here cannot.</li>
 * <li>A directory is used without being asked for only if it lists a member, or if the
 * application registers itself: there is a {@code DiscoveryClient} on many class paths
 * that knows nobody.</li>
 * <li>The tests with Eureka are in the starter's module, which has no others: its client
 * would register every application on the class path.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.cloud;

import org.jspecify.annotations.NullMarked;
