package io.processhub;

/**
 * The operations that an application can perform on a hub, implemented by
 * {@link ProcessHubTemplate}. They are divided by purpose, and each part can also be
 * injected on its own:
 * <ul>
 * <li>{@link HubChildOperations} manages and finds children.</li>
 * <li>{@link HubCallOperations} calls children and entities.</li>
 * <li>{@link HubClusterOperations} operates the cluster.</li>
 * </ul>
 * <p>
 * All methods may be called from any thread. Two kinds of them block: sending, canceling,
 * pausing and resuming messages runs SQL, and finding, listing or restarting active
 * entities waits for the members that run them, for up to three seconds per page. Other
 * operations that involve other members return a future or take effect asynchronously.
 * Other lookups read this member's local view of the registry, so they need no network
 * access and may be slightly out of date. They throw a {@link ProcessHubException} while
 * this member does not know the children yet.
 * <p>
 * A child ID that is not a valid {@link ChildKey} causes an
 * {@link IllegalArgumentException}.
 * <p>
 * Web requests in progress during a shutdown can call, start, stop and update children,
 * and refresh sources, until the web server has finished. If no other member remains,
 * these operations and waiting calls fail with {@link HubNotRunningException}.
 * <p>
 * A child cannot wait for a {@code stop}, {@code move}, {@code drain} or {@code stopHub}
 * that has to terminate the child itself. The wait fails at once, and the operation
 * continues.
 *
 * <h2>Lookups and watches during failures</h2>
 * <ul>
 * <li>Lookups wait up to 10 seconds for a registry that is being loaded, and then throw
 * instead of finding nothing.</li>
 * <li>Without a quorum, lookups return the last known records, and omit the active
 * entities of unreachable members.</li>
 * <li>If a member cannot load some stored children, it starts the others and retries.
 * Meanwhile, its {@code find} throws for these children. Lists, and lookups on other
 * members, omit them, so that one invalid row does not make every lookup fail.</li>
 * <li>Watches of durable entities also work without a quorum, unless the member may be
 * reading a former primary of the database.</li>
 * </ul>
 *
 * <h2>Call-only members</h2>
 * <p>
 * A member with {@code processhub.cluster.call-only=true} can call, send, watch, list
 * entities and refresh sources, but cannot manage children. It holds no data, has no
 * vote, and never removes a worker (a member that can run children) from the cluster.
 * With {@code spring.main.web-application-type=none}, its JVM exits when the
 * application's own threads end.
 * <p>
 * {@code members()} lists only the workers. {@code find} and {@code children} lag by up
 * to a second, except for active entities, which are looked up on their members.
 * <p>
 * If no worker has a quorum, calls time out. They fail at once instead if all workers are
 * also rejecting their own calls. In both cases, they can be retried. Messages are still
 * stored if this member has the receiver's class, or has reached a worker before.
 */
public interface ProcessHubOperations extends HubChildOperations, HubCallOperations, HubClusterOperations {

}
