/**
 * <b>What operators see and do:</b> endpoint, health and info. Meters are in
 * {@code metrics}.
 *
 * <p>
 * <b>Endpoint</b>
 * <ul>
 * <li>{@link ProcessHubEndpoint}: its operations</li>
 * <li>{@link ProcessHubEndpointProperties}: its settings</li>
 * <li>{@link Query}, {@link KnownParameters}: parameters</li>
 * <li>{@link HubActions}, {@link AuditTrail}: what operators do, and the record of
 * it</li>
 * <li>{@link OperatedHub}: the hub that is meant</li>
 * </ul>
 *
 * <p>
 * <b>Answers</b>
 * <ul>
 * <li>{@link HubOverview}: a hub</li>
 * <li>{@link ChildPage}, {@link ChildDetails}, {@link PlacementReport},
 * {@link ShownValues}: children, one child, and why it is where it is</li>
 * <li>{@link MovePage}, {@link RecentMoves}, {@link MoveJournal}: moves</li>
 * <li>{@link PlanPage}: what would move</li>
 * <li>{@link Answer}, {@link Problem}, {@link RefusedRequestException},
 * {@link BrokenJson}: refusals</li>
 * </ul>
 *
 * <p>
 * <b>Health and info</b>
 * <ul>
 * <li>{@link HubHealthIndicator}, {@link HubHealthProperties}: is the hub well?</li>
 * <li>{@link UnhealthyChildren}: are its children?</li>
 * <li>{@link HubInfoContributor}: what it is</li>
 * </ul>
 *
 * <p>
 * <b>Where they are turned on</b>
 * <ul>
 * <li>{@link HubEndpointAutoConfiguration}, {@link HubHealthAutoConfiguration},
 * {@link HubInfoAutoConfiguration}, {@link HubMetricsAutoConfiguration}: by Spring
 * Boot</li>
 * </ul>
 *
 * <p>
 * <b>Why it is so</b>
 * <ul>
 * <li>Why a child is where it is follows from claims and owners when somebody asks.
 * Nothing is recorded for it.</li>
 * <li>Moves are read from the changes of rows, so every member knows of every move,
 * whoever of the two has died. How long one took is known where the child went to.</li>
 * <li>The endpoint is for HTTP only, because it answers problems. Ids of children are
 * parameters, not parts of the path: servers refuse {@code EUR%2FUSD} there.</li>
 * <li>Failing, parked and stuck children leave the health {@code UP}: they are a matter
 * for people. If all children of a member fail, it is taken out of service, so that a
 * rollout stops.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.actuate;

import org.jspecify.annotations.NullMarked;
