/**
 * Implementation of the Actuator endpoint, health details and info contribution. The
 * entry points are {@link ProcessHubEndpoint} and {@link HubHealthIndicator}.
 * <p>
 * Design decisions:
 * <ul>
 * <li>The explanation of a child's placement is computed on request, from where the child
 * is and where it should be. Nothing is recorded for it.</li>
 * <li>Moves are derived from registry changes, so every member knows of every move, even
 * if its source or destination has died. Only the destination knows how long a move
 * took.</li>
 * <li>The endpoint is web-only because it responds with RFC 9457 problem details. Child
 * IDs are parameters and not path segments, because servers reject an encoded slash
 * ({@code EUR%2FUSD}) in a path.</li>
 * <li>Individual failing, parked or stuck children need an operator's attention but leave
 * the status {@code UP}. If all children of a member fail, the member is out of service,
 * which halts a rollout.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.spring.actuate;

import org.jspecify.annotations.NullMarked;
