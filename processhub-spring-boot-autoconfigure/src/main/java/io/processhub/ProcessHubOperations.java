package io.processhub;

/**
 * The operations that an application can perform on a hub, implemented by
 * {@link ProcessHubTemplate}. Each part can also be injected on its own:
 * <ul>
 * <li>{@link HubChildOperations} manages and finds children.</li>
 * <li>{@link HubCallOperations} calls children and entities.</li>
 * <li>{@link HubClusterOperations} operates the cluster.</li>
 * </ul>
 * <p>
 * All methods may be called from any thread. The following ones block:
 * <ul>
 * <li>The methods of a {@code client} or {@code entity} proxy wait for the reply, unless
 * they return a future or a reactive type.</li>
 * <li>{@code send}, {@code cancelMessage}, {@code pauseMessages}, {@code resumeMessages},
 * {@code messagePauses} and the reads of {@link StoredEntities} wait for the
 * database.</li>
 * <li>{@code find}, {@code activeReplica} and {@code restart} wait for the member of an
 * entity. {@code children}, {@code withMetadata(name)}, {@code plan}, {@code pauseByType}
 * and {@code resumeByType} wait for all members that run entities.</li>
 * <li>{@code watchProgress} waits for the other members for up to a second.</li>
 * <li>Any lookup waits for up to 10 seconds while the registry is being loaded.</li>
 * <li>A call, including {@code ask} and {@code tell}, waits for the caller's pending
 * deletion of that entity, and for a start, stop or erasure that the caller has requested
 * in a transaction.</li>
 * </ul>
 * <p>
 * The other methods return a future, take effect asynchronously, or read this member's
 * copy of the registry, which may be slightly out of date. A lookup throws a
 * {@link ProcessHubException} while this member does not know the children yet. A child
 * ID that is not a valid {@link ChildKey} causes an {@link IllegalArgumentException}.
 * <p>
 * See {@code docs/reference/template.md} for startup, shutdown, failures and call-only
 * members.
 */
public interface ProcessHubOperations extends HubChildOperations, HubCallOperations, HubClusterOperations {

}
