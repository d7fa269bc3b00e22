/**
 * <b>How does a call find its child?</b> It waits in the child's {@link CallLane} until
 * {@link CallRoutes} names a member: the one that has the active claim in this member's
 * view. {@link CallLanes} sends it there. If that member has given the child away, its
 * {@link IncomingCalls} returns the call and says who has it now. The call takes its old
 * place in the lane and follows that hint, if it is newer than the view: three times at
 * once, then after 20 ms. While no member has the child it waits, until its time limit is
 * over; if the registry has no such child, it fails.
 *
 * <p>
 * <b>On the side of the caller</b>
 * <ul>
 * <li>{@link HubCalls}: all calls of a hub</li>
 * <li>{@link CallRoutes}: where to</li>
 * <li>{@link CallLanes}, {@link CallLane}: calls to one child, in their order</li>
 * <li>{@link ReplicaCalls}: calls to each replica</li>
 * <li>{@link CallerContext}, {@link PropagatedValues}: what goes along: trace and log
 * context</li>
 * </ul>
 *
 * <p>
 * <b>On the side of the child</b>
 * <ul>
 * <li>{@link IncomingCalls}: takes them to the mailbox of the child</li>
 * <li>{@link RemoteReplies}: sends answers back</li>
 * </ul>
 *
 * <p>
 * <b>Why it is so</b>
 * <ul>
 * <li>A call for a child that is elsewhere goes back to its caller, not on to the next
 * member: of a call that goes from hand to hand nobody could say whose death it did not
 * survive.</li>
 * <li>What was taken and not begun goes back when the child stops, and is sent again in
 * its place. What has begun is awaited before the claim goes on. A member that has sent
 * calls back refuses later ones until the caller shows that it knows, or a batch on its
 * way could overtake them.</li>
 * <li>Calls that a member had when it died fail, since nobody knows whether they were
 * carried out. A lost message costs its calls their time limit; they are not repeated for
 * the same reason.</li>
 * <li>Within a JVM calls take the same way. What somebody could change is copied, so that
 * a child does not behave otherwise because its caller is near.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.call;

import org.jspecify.annotations.NullMarked;
