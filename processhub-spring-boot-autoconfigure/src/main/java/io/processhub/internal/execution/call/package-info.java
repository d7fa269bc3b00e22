/**
 * Routes calls to children and their responses back to the callers. Start with
 * {@link HubCalls}.
 *
 * <p>
 * A call waits in a queue per child ({@link CallLane}) until the local view of the
 * registry shows which member runs the child. The call is then sent to that member. If
 * the child has moved away, the member returns the call and names the child's new member.
 * The call is requeued at its original position. It follows this redirect if the redirect
 * has a higher epoch than the local view. Up to three redirects are followed immediately,
 * and further ones after 20 ms. While no member runs the child, the call waits until it
 * times out. If the registry has no such child, the call fails.
 *
 * <p>
 * <b>Design decisions</b>
 * <ul>
 * <li>A misrouted call is returned to its caller rather than forwarded. Otherwise, the
 * caller would not know which member has the call, and so could not tell whether a crash
 * affected it.</li>
 * <li>When a child stops, calls that have not started are returned and sent again in
 * their original order. Running calls are awaited before the claim is transferred. A
 * member that has returned calls rejects further calls from that caller until the caller
 * has received the returned ones. Otherwise, a batch in flight could overtake them.</li>
 * <li>If a member dies, the calls that it had received fail, because it is unknown
 * whether they were executed. For the same reason, calls in a lost message time out
 * instead of being retried.</li>
 * <li>Calls within a JVM take the same path. Mutable values are copied, so that a child
 * behaves the same for local and remote callers.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.execution.call;

import org.jspecify.annotations.NullMarked;
