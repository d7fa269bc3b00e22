/**
 * The API for running keyed, long-running tasks, called children, on a cluster. Start
 * with {@link ProcessHubTemplate} to start, find, call and stop children, and with
 * {@link HubEntity} or {@link ChildProcess} to write one.
 * <p>
 * A <em>hub</em> is a named group of application instances, its <em>members</em>, that
 * share a set of children. The hub restarts children that fail, moves them when members
 * join or leave, and takes them over when a member is lost. A member may run a child only
 * while it holds a <em>claim</em> in the hub's <em>registry</em>, and each claim has an
 * <em>epoch</em> that the child can use to fence its writes. {@code
 * docs/reference/glossary.md} defines the other terms.
 * <p>
 * Applications can observe the hub through {@link ProcessHubEvent events}, and can
 * replace its policies by implementing strategy interfaces such as
 * {@link DistributionStrategy}. The packages under {@code io.processhub.internal} are not
 * part of the API.
 */
@NullMarked
package io.processhub;

import org.jspecify.annotations.NullMarked;
