/**
 * Built-in distribution strategies, which select the members on which a child should run.
 * Given the same members and children, a strategy returns the same result on every
 * member. The default is {@link ConsistentHashing}.
 * <p>
 * Placement uses member names ({@code host:port}) and not boot IDs, so a restarted member
 * gets its previous children back.
 * <p>
 * Some strategies depend on what the calling member knows, such as loads or the other
 * children in a request. The member that is asked to start a child sees only its own part
 * of that request. With such a strategy, it therefore accepts the child without
 * consulting the strategy again.
 */
@NullMarked
package io.processhub.distribution;

import org.jspecify.annotations.NullMarked;
