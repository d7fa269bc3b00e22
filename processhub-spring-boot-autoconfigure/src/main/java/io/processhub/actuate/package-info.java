/**
 * Actuator support: the endpoint, the health indicator and their auto-configuration.
 * <p>
 * The endpoint also serves the dashboard, unless its access is {@code none}. Each member
 * logs the location at startup. The dashboard has these limits:
 * <ul>
 * <li>The ring draws up to 300 replicas as dots, and shows counts above that. Responses
 * do not grow with the number of children.</li>
 * <li>A member remembers 1,000 moves, so a larger takeover is reported as "at least" a
 * number of children.</li>
 * <li>Blocked code and stalled starts of other members appear a few seconds late. Each
 * member reports at most its ten longest blocked calls.</li>
 * <li>A stored state is read when the child is opened, when its status changes, and on
 * Reload. The names of hidden arguments and the size of a hidden state are shown.</li>
 * <li>An entity that is not active appears only in the Entities view.</li>
 * <li>Pausing or resuming one child, and cordoning or uncordoning a member, need no
 * confirmation. To pause or resume many children, filter the list by tag or type.</li>
 * <li>Without a quorum, the page warns that its data may be out of date. When the login
 * expires, it removes the data.</li>
 * <li>The routes under <code>&#64;dashboard</code> and a hub's {@code summary} exist for
 * the page, and may change between versions.</li>
 * </ul>
 */
@NullMarked
package io.processhub.actuate;

import org.jspecify.annotations.NullMarked;
