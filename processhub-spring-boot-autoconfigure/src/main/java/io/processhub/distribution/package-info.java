/**
 * Built-in distribution strategies, which select the owners of a child. Given the same
 * members and children, a strategy returns the same result on every member. The default
 * is {@link ConsistentHashing}.
 * <p>
 * Placement uses member names ({@code host:port}) and not boot IDs, so a restarted member
 * gets its previous children back.
 * <p>
 * If the owners depend on a member's local knowledge, such as loads or other children,
 * the member that receives a start request accepts it without consulting the strategy
 * again, because it sees only its own part of the request.
 */
@NullMarked
package io.processhub.distribution;

import org.jspecify.annotations.NullMarked;
