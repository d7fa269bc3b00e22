/**
 * Routes calls to children and their responses back to the callers. Start with
 * {@link HubCalls}.
 *
 * <p>
 * A call waits in the child's {@link CallLane} until this member's view shows a member
 * with the active claim, and is then sent there. If the child has moved away, that member
 * returns the call and names the new holder. The call is requeued at its original
 * position, and follows the redirect if it is newer than the view. Up to three redirects
 * are followed immediately, and further ones after 20 ms. While no member holds the
 * child, the call waits until it times out. If the registry has no such child, the call
 * fails.
 *
 * <p>
 * <b>Design decisions</b>
 * <ul>
 * <li>A misrouted call is returned to its caller rather than forwarded. Otherwise, the
 * caller would not know which member has the call, and so could not tell whether a crash
 * affected it.</li>
 * <li>When a child stops, calls that have not started are returned and sent again in
 * their original order. Running calls are awaited before the claim is transferred. A
 * member that has returned calls rejects later calls from the same caller until the
 * caller shows that it has received them, because a batch in flight could otherwise
 * overtake them.</li>
 * <li>Calls that a member had received when it died fail, because it is unknown whether
 * they were executed. For the same reason, calls in a lost message time out instead of
 * being retried.</li>
 * <li>Calls within a JVM take the same path. Mutable values are copied, so that a child
 * behaves the same for local and remote callers.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.call;

import org.jspecify.annotations.NullMarked;
