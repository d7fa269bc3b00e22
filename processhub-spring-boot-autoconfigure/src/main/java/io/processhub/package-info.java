/**
 * The API for running keyed, long-running tasks, called children, on a cluster. Start
 * with {@link ProcessHubTemplate} to start, find, call and stop children, and with
 * {@link HubEntity} or {@link ChildProcess} to write one.
 * <p>
 * A <em>hub</em> is a named group of application instances, its <em>members</em>, that
 * share a set of children. The hub's <em>registry</em> has a record for each child or
 * range of entities. A member may run a child only while it holds a <em>claim</em> in
 * that record, and each claim has an <em>epoch</em> that the child can use to fence its
 * writes. The hub restarts children that fail, moves them when members join or leave, and
 * takes them over when a member is lost.
 * <p>
 * Applications can observe the hub through {@link ProcessHubEvent events}, and can
 * replace its policies by implementing strategy interfaces such as
 * {@link DistributionStrategy}. The packages under {@code io.processhub.internal} are not
 * part of the API. {@code docs/contributing/design.md} in the source repository explains
 * how they work.
 * <p>
 * The API and the logs use these terms in addition to those in
 * {@code docs/reference/glossary.md}:
 * <ul>
 * <li>A member receives a <em>boot ID</em> each time its hub starts. It is never
 * reused.</li>
 * <li>A <em>confirmed write</em> is a change to a state or an alarm that the database or
 * a backup member has stored before the caller receives the reply.</li>
 * <li><em>Eviction</em> removes an unresponsive member from the voters under the
 * {@code database} strategy, so that the other members can continue.</li>
 * <li>The <em>grace period</em> is the time that a child has to end after a stop is
 * requested, 5 seconds by default.</li>
 * <li>A <em>grant</em> is the voters' reservation of a child or range for one member.
 * Under a quorum strategy, that member needs both the grant and a valid lease.</li>
 * <li>A <em>paused</em> child keeps its state but runs on no member until it is
 * resumed.</li>
 * <li>A <em>pending</em> child is registered and waits for a member that may run it.</li>
 * <li>A <em>stalled</em> child should be running but has not run for 30 seconds.</li>
 * <li>A <em>stuck</em> child has not ended within its grace period. While its member is
 * in the hub, it keeps its claim and is not started elsewhere.</li>
 * </ul>
 */
@NullMarked
package io.processhub;

import org.jspecify.annotations.NullMarked;
