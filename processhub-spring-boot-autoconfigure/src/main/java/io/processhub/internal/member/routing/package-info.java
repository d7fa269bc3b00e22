/**
 * Locates children for this member's calls, watches and lookups, and informs the members
 * that only call.
 */
@NullMarked
package io.processhub.internal.member.routing;

import org.jspecify.annotations.NullMarked;
